-- Patterns of Lua 5.1, with backtracking that the budget can count. The C matcher gets only one item at a time.
local find, sub, match = string.find, string.sub, string.match
local text, spend = text, spend
local strings = library.string
local SET_BYTES_MAX, CAPTURES_MAX = 128, 32

-- Lua 5.1 has %z and lacks %g. These ranges mean the same in Lua 5.4.
local ranges = { ['%z'] = '\0-\0', ['%Z'] = '\1-\255', ['%g'] = 'g-g', ['%G'] = 'G-G' }

local function translateSet(set)
  local parts = { match(set, '^%[%^?') }
  local at = #parts[1] + 1
  while at < #set do
    local element = match(set, '^%%.', at) or at + 2 < #set and match(set, '^.%-.', at) or sub(set, at, at)
    parts[#parts + 1] = ranges[element] or element
    at = at + #element
  end
  return table.concat(parts) .. sub(set, at)
end

-- Returns the class at a position as it is written, and as a pattern of Lua 5.4. Both are nil if it does not end.
local function classAt(pattern, at)
  local opening = match(pattern, '^%[%^?%]?', at)
  if not opening then
    local word = match(pattern, '^%%.?', at) or sub(pattern, at, at)
    if word == '%' then return nil end
    return word, ranges[word] and '[' .. ranges[word] .. ']' or find(word, '^[$^*+?-]') and '%' .. word or word
  end
  local last = at + #opening - 2
  repeat last = find(pattern, '[%%%]]', last + 2) until not last or sub(pattern, last, last) == ']'
  if not last then return nil end
  if last - at >= SET_BYTES_MAX then unsupported('a set of more than ' .. SET_BYTES_MAX .. ' bytes in a pattern') end
  local set = sub(pattern, at, last)
  return set, find(set, '%%[zZgG]') and translateSet(set) or set
end

local function captureItem(items, word)
  if word == ')' then
    local closes = table.remove(items.open)
    return closes and { closes = closes } or { problem = 'invalid pattern capture' }
  end
  items.count = items.count + 1
  if items.count > CAPTURES_MAX then return { problem = 'too many captures' } end
  if word == '(' then table.insert(items.open, items.count) else items.isPosition[items.count] = true end
  return { opens = items.count }
end

local function referenceItem(items, capture)
  local isClosed = capture >= 1 and capture <= items.count
  for _, open in ipairs(items.open) do isClosed = isClosed and open ~= capture end
  return isClosed and { repeats = capture } or { problem = 'invalid capture index' }
end

-- Returns the item at a position, and its length. A mistake is an item too: it is an error only if matching gets there.
local function itemAt(items, pattern, at)
  local word = match(pattern, '^%(%)', at) or match(pattern, '^[()]', at)
  if word then return captureItem(items, word), #word end
  word = match(pattern, '^%%[bf%d]', at)
  if word == '%b' then
    if at + 3 > #pattern then return { problem = 'unbalanced pattern' } end
    return { balanced = '^' .. sub(pattern, at, at + 3), opening = sub(pattern, at + 2, at + 2) }, 4
  end
  if word == '%f' then
    local set, class = classAt(pattern, at + 2)
    if sub(set or '', 1, 1) ~= '[' then return { problem = "missing '[' after '%f' in pattern" } end
    return { one = '^%f' .. class }, 2 + #set
  end
  if word then return referenceItem(items, tonumber(sub(word, 2))), 2 end
  if at == #pattern and sub(pattern, at) == '$' then return { one = '^$' }, 1 end

  local written, class = classAt(pattern, at)
  if not written then return { problem = 'malformed pattern' } end
  local times = match(pattern, '^[*+?-]?', at + #written)
  return {
    one = '^' .. class, isLazy = times == '-', run = find(times, '[*+?]') and '^' .. class .. times, least = times == '+' and 1 or 0,
    required = (times == '' or times == '+') and class .. '()', stepsPerByte = (1 + #class) / 4,
  }, #written + #times
end

local function parse(pattern, at)
  local items = { count = 0, open = {}, isPosition = {}, from = {}, to = {} }
  while at <= #pattern do
    local item, length = itemAt(items, pattern, at)
    items[#items + 1] = item
    if item.problem then break end
    at = at + length
  end
  return items
end

-- Matches the items from `index` on at a position, and returns the position after them.
local function rest(s, at, items, index)
  local item = items[index]
  if not item then return at end
  if item.run then
    local _, last = find(s, item.run, at)
    if not last then return nil end
    if last - at > 8 then spend((last - at) * item.stepsPerByte) end
    for stop = last + 1, at + item.least, -1 do
      local after = rest(s, stop, items, index + 1)
      if after then return after end
    end
    return nil
  elseif item.isLazy then
    local after = rest(s, at, items, index + 1)
    if after or not find(s, item.one, at) then return after end
    return rest(s, at + 1, items, index)
  elseif item.one then
    local _, last = find(s, item.one, at)
    if not last then return nil end
    at = last + 1
  elseif item.opens then items.from[item.opens] = at
  elseif item.closes then items.to[item.closes] = at - 1
  elseif item.repeats then
    if items.isPosition[item.repeats] then return nil end
    local earlier = sub(s, items.from[item.repeats], items.to[item.repeats])
    if sub(s, at, at + #earlier - 1) ~= earlier then return nil end
    at = at + #earlier
  elseif item.balanced then
    if sub(s, at, at) ~= item.opening then return nil end
    local _, last = find(s, item.balanced, at)
    spend(((last or #s) - at) // 8)
    if not last then return nil end
    at = last + 1
  else fail(item.problem) end
  return rest(s, at, items, index + 1)
end

-- The first position from which the pattern can match, judging by its first character.
local function candidate(s, at, items)
  local item = items[1]
  if item and item.opens then item = items[2] end
  if not item or not item.required then return at end
  local first = find(s, item.required, at) or #s + 1
  if first - at > 8 then spend((first - at) * (1 + item.stepsPerByte)) end
  return first
end

-- Returns the items of the pattern, and an iterator over the first and last positions of its matches.
local function matches(s, pattern, at, mayAnchor)
  pattern = beforeZero(pattern)
  local isAnchored = mayAnchor and sub(pattern, 1, 1) == '^'
  local items = parse(pattern, isAnchored and 2 or 1)
  local lastStart = isAnchored and at or #s + 1
  return items, function()
    while at <= lastStart do
      local first = isAnchored and at or candidate(s, at, items)
      local after = rest(s, first, items, 1)
      at = after and after > first and after or first + 1
      if after then return first, after - 1 end
    end
  end
end

-- Without captures, the whole match is the first one.
local function capture(s, items, index, first, last)
  if index > items.count then return index == 1 and sub(s, first, last) or fail('invalid capture index') end
  if items.isPosition[index] then return items.from[index] + 0.0 end
  return sub(s, items.from[index], items.to[index] or fail('unfinished capture'))
end

local function captures(s, items, first, last)
  if items.count <= 1 then return capture(s, items, 1, first, last) end
  local all = {}
  for i = 1, items.count do all[i] = capture(s, items, i) end
  return table.unpack(all)
end

local function startOf(s, at)
  at = long(at, 1)
  return math.max(1, math.min(at < 0 and #s + at + 1 or at, #s + 1))
end

local function findPlain(s, part, at)
  local head = sub(part, 1, 32)
  while true do
    local first = find(s, head, at, true)
    spend(((first or #s) - at) // 4)
    if not first then return nil end
    if sub(s, first, first + #part - 1) == part then return first + 0.0, first + #part - 1.0 end
    at = first + 1
  end
end

local function hasSpecials(pattern)
  spend(2 * #pattern)
  return find(beforeZero(pattern), '[$^*+?.(%[%%-]')
end

function strings.find(s, pattern, at, isPlain)
  s, pattern = text(s), text(pattern)
  if isPlain or not hasSpecials(pattern) then return findPlain(s, pattern, startOf(s, at)) end
  local items, nextMatch = matches(s, pattern, startOf(s, at), true)
  local first, last = nextMatch()
  if not first then return nil end
  if items.count == 0 then return first + 0.0, last + 0.0 end
  return first + 0.0, last + 0.0, captures(s, items)
end

function strings.match(s, pattern, at)
  s = text(s)
  local items, nextMatch = matches(s, text(pattern), startOf(s, at), true)
  local first, last = nextMatch()
  if not first then return nil end
  return captures(s, items, first, last)
end

function strings.gmatch(s, pattern)
  s = text(s)
  local items, nextMatch = matches(s, text(pattern), 1)
  return function()
    local first, last = nextMatch()
    if first then return captures(s, items, first, last) end
  end
end
strings.gfind = strings.gmatch

local function expand(template, s, items, first, last)
  local parts, at = {}, 1
  while true do
    local mark = find(template, '%', at, true)
    parts[#parts + 1] = sub(template, at, mark and mark - 1)
    if not mark then return table.concat(parts) end
    local letter = mark < #template and sub(template, mark + 1, mark + 1) or '\0'
    local index = tonumber(letter)
    parts[#parts + 1] = not index and letter or index == 0 and sub(s, first, last) or text(capture(s, items, index, first, last))
    at = mark + 2
  end
end

local function replacerOf(replacement, s, items)
  if type(replacement) == 'function' then return function(first, last) return (replacement(captures(s, items, first, last))) end end
  if type(replacement) == 'table' then return function(first, last) return replacement[capture(s, items, 1, first, last)] end end
  local template = text(replacement)
  spend(#template // 64)
  if not find(template, '%', 1, true) then return function() return template end end
  return function(first, last) return expand(template, s, items, first, last) end
end

function strings.gsub(s, pattern, replacement, countMax)
  s = text(s)
  countMax = int(countMax, #s + 1)
  local items, nextMatch = matches(s, text(pattern), 1, true)
  local replace = replacerOf(replacement, s, items)
  local parts, at, count = {}, 1, 0
  while count < countMax do
    local first, last = nextMatch()
    if not first then break end
    local value = replace(first, last) or sub(s, first, last)
    count = count + 1
    parts[count] = sub(s, at, first - 1) .. (asText(value) or fail('invalid replacement value (a ' .. type(value) .. ')'))
    at = last + 1
  end
  return table.concat(parts) .. sub(s, at), count + 0.0
end
