-- Pattern matching whose backtracking the budget can count. The C matcher is used only for a run of one class of characters.
local find, sub, match = string.find, string.sub, string.match
local strings = library.string

local function classAt(pattern, at)
  local opening = match(pattern, '^%[%^?%]?', at)
  if not opening then return match(pattern, '^%%.?', at) or sub(pattern, at, at) end
  local last = at + #opening - 2
  repeat last = find(pattern, '[%%%]]', last + 2) or error("malformed pattern (missing ']')") until sub(pattern, last, last) == ']'
  return last - at < 128 and sub(pattern, at, last) or error('a set in a pattern has at most 128 bytes')
end

local function parse(pattern, at)
  local items, open, count = {}, {}, 0
  while at <= #pattern do
    local word, item = match(pattern, '^%(%)', at) or match(pattern, '^%%b..', at) or classAt(pattern, at), nil
    if word == '(' or word == '()' then
      count = count + 1
      item, open[#open + 1] = { opens = count }, word == '(' and count or nil
    elseif word == ')' then item = { closes = table.remove(open) or error('invalid pattern capture') }
    elseif find(word, '^%%%d') then item = { repeats = tonumber(sub(word, 2)) }
    elseif word == '%f' or find(word, '^%%b') or word == '%' or word == '$' and at == #pattern then
      word = word == '%f' and word .. classAt(pattern, at + 2) or word
      item = { one = '^' .. word }
    else
      local class, times = find(word, '^[$^*+?-]') and '^%' .. word or '^' .. word, match(pattern, '^[*+?-]?', at + #word)
      item = { one = class, isLazy = times == '-', run = find(times, '[*+?]') and class .. times, least = times == '+' and 1 or 0 }
      word = word .. times
    end
    items[#items + 1], at = item, at + #word
  end
  items.count, items.from, items.to = count, {}, {}
  return #open == 0 and items or error('unfinished capture')
end

-- Matches the items from `index` on at a position, and returns the position after them.
local function rest(s, at, items, index)
  local item = items[index]
  if not item then return at end
  if item.opens then items.from[item.opens] = at
  elseif item.closes then items.to[item.closes] = at - 1
  elseif item.repeats then
    local earlier = sub(s, items.from[item.repeats], items.to[item.repeats] or error('invalid capture index'))
    if sub(s, at, at + #earlier - 1) ~= earlier then return nil end
    at = at + #earlier
  elseif item.isLazy then
    local after = rest(s, at, items, index + 1)
    if after or not find(s, item.one, at) then return after end
    return rest(s, at + 1, items, index)
  else
    local _, last = find(s, item.run or item.one, at)
    if not last then return nil end
    if not item.run then return rest(s, last + 1, items, index + 1) end
    for stop = last + 1, at + item.least, -1 do
      local after = rest(s, stop, items, index + 1)
      if after then return after end
    end
    return nil
  end
  return rest(s, at, items, index + 1)
end

-- Returns an iterator over the matches: first position, last position, captures.
local function matches(s, pattern, at, mayAnchor)
  local isAnchored = mayAnchor and sub(pattern, 1, 1) == '^'
  local items, lastStart = parse(pattern, isAnchored and 2 or 1), isAnchored and at or #s + 1
  return function()
    for first = at, lastStart do
      local after = rest(s, first, items, 1)
      if after then
        local captures = { sub(s, first, after - 1), count = items.count }
        for i = 1, items.count do captures[i] = items.to[i] and sub(s, items.from[i], items.to[i]) or items.from[i] end
        at = math.max(after, first + 1)
        return first, after - 1, captures
      end
    end
  end
end

local function startOf(s, at)
  at = whole(at) or 1
  return math.max(1, math.min(at < 0 and #s + at + 1 or at, #s + 1))
end

local function capturesOf(first, _, captures)
  if first then return table.unpack(captures) else return nil end
end

function strings.find(s, pattern, at, isPlain)
  s, pattern = text(s), text(pattern)
  if isPlain or not find(pattern, '[$^*+?.(%[%%-]') then
    at = startOf(s, at) - 1
    repeat at = find(s, sub(pattern, 1, 32), at + 1, true) until not at or sub(s, at, at + #pattern - 1) == pattern
    if at then return at, at + #pattern - 1 else return nil end
  end
  local first, last, captures = matches(s, pattern, startOf(s, at), true)()
  if first then return first, last, table.unpack(captures, 1, captures.count) else return nil end
end

function strings.match(s, pattern, at) return capturesOf(matches(text(s), text(pattern), startOf(text(s), at), true)()) end

function strings.gmatch(s, pattern)
  local nextMatch = matches(text(s), text(pattern), 1)
  return function() return capturesOf(nextMatch()) end
end

function strings.gsub(s, pattern, replacement, countMax)
  s = text(s)
  local parts, at, count = {}, 1, 0
  for first, last, captures in matches(s, text(pattern), 1, true) do
    if countMax and count >= whole(countMax) then break end
    captures[0] = sub(s, first, last)
    local value
    if type(replacement) == 'function' then value = replacement(table.unpack(captures))
    elseif type(replacement) == 'table' then value = replacement[captures[1]]
    else
      value = string.gsub(text(replacement), '%%(.)', function(mark)
        return not tonumber(mark) and mark or captures[tonumber(mark)] or error('invalid capture index')
      end)
    end
    parts[count + 1], at, count = sub(s, at, first - 1) .. text(value or captures[0]), last + 1, count + 1
  end
  return table.concat(parts) .. sub(s, at), count
end
