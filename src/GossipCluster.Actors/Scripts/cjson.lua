-- JSON as the cjson of Redis reads and writes it.
local find, sub, match = string.find, string.sub, string.match

-- Each setting has a function that takes and returns these values.
local defaults = { __index = {
  encode_max_depth = { 1000.0 }, decode_max_depth = { 1000.0 }, encode_number_precision = { 14.0 }, encode_keep_buffer = { true },
  encode_invalid_numbers = { false }, decode_invalid_numbers = { true }, encode_sparse_array = { false, 2.0, 10.0 },
} }
local settings
function resetJson() settings = setmetatable({}, defaults) end

-- As in Redis, null is a light userdata. This is the only function that makes one.
local null = debug.upvalueid(text, 1)

local unescaped = { ['"'] = '"', ['\\'] = '\\', ['/'] = '/', b = '\b', f = '\f', n = '\n', r = '\r', t = '\t' }
local escaped = { ['\127'] = '\\u007f' }
for code = 0, 31 do escaped[string.char(code)] = string.format('\\u%04x', code) end
for letter, character in pairs(unescaped) do escaped[character] = '\\' .. letter end

-- Returns 0 for a table that is written as an object.
local function lengthOf(value)
  local length, count, hugeCount = 0, 0, 0
  for key in next, value do
    if type(key) ~= 'number' or key < 1 or key // 1 ~= key then return 0 end
    length, count = math.max(length, key), count + 1
    if key >= 2 ^ 31 then hugeCount = hugeCount + 1 end
  end

  -- In Redis, the length overflows with such a key. The result then depends on which key comes last.
  if hugeCount == count then return 0 end
  if hugeCount > 0 then unsupported('cjson.encode for a table with whole keys both below and above 2^31') end
  local converts, ratio, safeLength = table.unpack(settings.encode_sparse_array)
  if ratio == 0 or length <= safeLength or length <= ratio * count then return length end
  return converts and 0 or fail('Cannot serialise table: excessively sparse array')
end

local function encodeNumber(value)
  local allowed = value - value == 0 or settings.encode_invalid_numbers[1] or fail('Cannot serialise number: must not be NaN or Inf')
  return allowed == 'null' and 'null' or value ~= value and 'nan'
    or string.format('%.' .. text(settings.encode_number_precision[1]) .. 'g', value)
end

local function encodeString(s)
  spend(2 * #s)
  return '"' .. string.gsub(s, '[%c"\\/]', escaped) .. '"'
end

local function encodeKey(key)
  if type(key) == 'number' then return '"' .. encodeNumber(key) .. '"' end
  return type(key) == 'string' and encodeString(key) or fail('Cannot serialise ' .. type(key) .. ': table key must be a number or string')
end

local function encode(value, depth)
  local kind = type(value)
  if kind == 'string' then return encodeString(value) end
  if kind == 'number' then return encodeNumber(value) end
  if kind == 'boolean' then return tostring(value) end
  if value == nil or value == null then return 'null' end
  if kind ~= 'table' then fail('Cannot serialise ' .. kind .. ': type not supported') end
  if depth > settings.encode_max_depth[1] then fail('Cannot serialise, excessive nesting (' .. depth .. ')') end
  value = tableOf(value)
  local parts = {}
  for i = 1, lengthOf(value) do parts[i] = encode(rawget(value, i), depth + 1) end
  if #parts > 0 then return '[' .. table.concat(parts, ',') .. ']' end
  for key, item in next, value do parts[#parts + 1] = encodeKey(shownKey(value, key)) .. ':' .. encode(item, depth + 1) end
  sortFields(parts)
  return '{' .. table.concat(parts, ',') .. '}'
end

local function expected(what, at) fail('Expected ' .. what .. ' but found invalid token at character ' .. at) end

-- Returns the next character that is not a space, and the position after it.
local function mark(json, at) return match(json, '^[ \t\r\n]*(.?)()', at) end

local function decodeEscape(json, at)
  local high, low = match(json, '^u([dD][89abAB]%x%x)\\u([dD][c-fC-F]%x%x)', at)
  if high then return utf8.char(0x10000 + (tonumber(high, 16) % 1024 << 10) + tonumber(low, 16) % 1024), at + 11 end
  local code = tonumber(match(json, '^u(%x%x%x%x)', at) or '', 16)
  if code and (code < 0xd800 or code > 0xdfff) then return utf8.char(code), at + 5 end
  return unescaped[sub(json, at, at)] or expected('an escape code', at), at + 1
end

local function decodeString(json, at)
  local parts = {}
  while true do
    local stop = find(json, '["\\]', at) or expected('the end of the string', #json + 1)
    parts[#parts + 1] = sub(json, at, stop - 1)
    if sub(json, stop, stop) == '"' then return table.concat(parts), stop + 1 end
    parts[#parts + 1], at = decodeEscape(json, stop + 1)
  end
end

local closers, literals = { ['['] = ']', ['{'] = '}' }, { ['true'] = true, ['false'] = false, null = null }

local function decodeWord(json, at)
  local word, after = match(json, '^([%w.+()_-]*)()', at)
  if literals[word] ~= nil then return literals[word], after end
  local isStrict = find(word, '^%-?[%d.]') and not find(word, '^%-?0[%dxX]')
  local isAllowed = not find(word, '^%.') and (isStrict or settings.decode_invalid_numbers[1])
  return isAllowed and parseNumber(word) or expected('value', at), after
end

local function decode(json, from, depth)
  local first, at = mark(json, from)
  if first == '"' then return decodeString(json, at) end
  if not closers[first] then return decodeWord(json, at - #first) end
  if depth > settings.decode_max_depth[1] then fail('Found too many nested data structures') end
  local result, separator, after = {}, mark(json, at)
  if separator == closers[first] then return result, after end
  repeat
    local key = #result + 1
    if first == '{' then
      key, at = decode(json, at, depth + 1)
      separator, at = mark(json, at)
      if type(key) ~= 'string' or separator ~= ':' then expected('a string and a colon', at - 1) end
    end
    result[key], at = decode(json, at, depth + 1)
    separator, at = mark(json, at)
  until separator ~= ','
  return separator == closers[first] and result or expected('a comma or ' .. closers[first], at - 1), at
end

local function onlyArgument(...)
  if select('#', ...) ~= 1 then fail('bad argument (expected 1 argument)') end
  return (...)
end

local cjson = { _NAME = 'cjson', _VERSION = '2.1.0', null = null }
library.cjson = cjson

function cjson.new() unsupported('cjson.new') end
function cjson.encode(...) return encode(onlyArgument(...), 1) end

function cjson.decode(...)
  local json = text(onlyArgument(...))
  if string.byte(json, 2) == 0 then fail('JSON parser does not support UTF-16 or UTF-32') end
  json = beforeZero(json)
  spend(2 * #json)
  local value, at = decode(json, 1, 1)
  if mark(json, at) ~= '' then expected('the end', at) end
  return value
end

local switches = { [true] = true, on = true, [false] = false, off = false }

local function settingOf(name, old, new)
  if new == nil then return old end
  if type(old) == 'number' then
    local least, most = name == 'encode_sparse_array' and 0 or 1, name == 'encode_number_precision' and 14 or 0x7fffffff
    new = int(new)
    return new >= least and new <= most and new + 0.0 or fail('expected integer between ' .. least .. ' and ' .. most)
  end
  if type(new) == 'string' then new = beforeZero(new) end
  if switches[new] ~= nil then return switches[new] end
  return name == 'encode_invalid_numbers' and new == 'null' and new or fail('invalid option for ' .. name)
end

for name in pairs(defaults.__index) do
  cjson[name] = function(...)
    if select('#', ...) > #settings[name] then fail('bad argument (found too many arguments)') end
    local given, values = { ... }, {}
    settings[name] = table.move(settings[name], 1, #settings[name], 1, values)
    for i, old in ipairs(values) do values[i] = settingOf(name, old, given[i]) end
    return table.unpack(values)
  end
end
