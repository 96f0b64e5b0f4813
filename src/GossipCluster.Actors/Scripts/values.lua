-- The library is Lua 5.1, which Redis has, on top of Lua 5.4. This file has what all parts need: arguments, errors and the budget.
-- Scripts see only the table `library`. They must never get an integer of Lua 5.4, because it overflows and has no -0.
-- The budget cannot interrupt a C function. So it takes at most linear time, calls no Lua code, and its caller counts its work.
local find, format, match, sub = string.find, string.format, string.match, string.sub
local type, numberType, toInteger, yield, getinfo = type, math.type, math.tointeger, coroutine.yield, debug.getinfo
local count = host.spend

library = { _VERSION = 'Lua 5.1' }

-- Scripts see a library through an empty table that refuses changes. This has the content of each such table.
contentOf = {}

function spend(steps)
  if count(steps) then yield() end
end

-- Ends the script. If it could catch this error, it would go on with another result than in Redis.
function unsupported(feature)
  host.unsupported(feature)
  yield()
end

-- Lua 5.4 stores a whole number as an integer if it is a key, and so loses the sign of -0. These tables have got the key 0 as -0.
local hasMinusZero = setmetatable({}, { __mode = 'k' })

-- Call it before a store. Returns the key.
function noteKey(list, key)
  if key == 0 and type(list) == 'table' and rawget(list, 0) == nil then hasMinusZero[list] = 1 / key < 0 or nil end
  return key
end

-- A key of a table as Lua 5.1 has it.
function shownKey(list, key)
  if not numberType(key) then return key end
  return key == 0 and hasMinusZero[list] and -0.0 or key + 0.0
end

function isOfLibrary(frame) return frame.source == '=library' end

-- The prefix of an error in the caller at this level. The library does not count as a level.
function positionAt(level)
  for depth = 2, math.maxinteger do
    spend(depth)
    local frame = getinfo(depth, 'Sl')
    if not frame then return '' end
    if not isOfLibrary(frame) then level = level - 1 end
    if level == 0 then return frame.currentline > 0 and frame.short_src .. ':' .. frame.currentline .. ': ' or '' end
  end
end

function fail(message) error(positionAt(1) .. message, 0) end

local function expected(kind, value) fail('bad argument (' .. kind .. ' expected, got ' .. type(value) .. ')') end

-- What C sees of a string.
function beforeZero(s)
  spend(#s // 64)
  local zero = find(s, '\0', 1, true)
  return zero and sub(s, 1, zero - 1) or s
end

local NAN = string.unpack('>d', '\x7f\xf8\0\0\0\0\0\0')
local named = { inf = math.huge, infinity = math.huge, nan = NAN }

-- As strtod in C reads a word. Lua 5.4 lacks the names, and would make an integer of digits.
function parseNumber(word)
  local number = tonumber(word)
  if numberType(number) == 'integer' then return tonumber(word .. (find(word, '[xX]') and 'p0' or '.0')) end
  if number then return number end
  local sign, name = match(string.lower(word), '^([+-]?)(.*)')
  if find(name, '^nan%([%w_]*%)$') then unsupported('a NaN with a payload') end
  number = named[name]
  return number and sign == '-' and -number or number
end

-- A float holds each whole number with so many digits.
local EXACT_DIGITS_MAX = 15

-- The value as a number if Lua 5.1 can calculate with it, otherwise nil.
function asNumber(value)
  if numberType(value) then return value end
  if type(value) ~= 'string' then return nil end
  if #value <= EXACT_DIGITS_MAX and find(value, '^%d+$') then return tonumber(value) + 0.0 end
  spend(2 * #value)
  local _, spaces = find(value, '^%s*')
  local word, after = match(value, '^([^%s\0]*)%s*()', spaces + 1)
  if after <= #value and string.byte(value, after) ~= 0 then return nil end
  return parseNumber(word)
end

-- The value as a string if Lua 5.1 can concatenate it, otherwise nil.
function asText(value)
  if type(value) == 'string' then return value end
  return numberType(value) and format('%.14g', value)
end

local asNumber, asText = asNumber, asText

-- These functions check an argument. Where there is a default, it stands for nil.
function text(value) return asText(value) or expected('string', value) end
function number(value) return asNumber(value) or expected('number', value) end
function callable(value) return type(value) == 'function' and value or expected('function', value) end
function tableOf(value) return type(value) == 'table' and (contentOf[value] or value) or expected('table', value) end

function writable(value)
  if contentOf[value] then fail('Attempt to modify a readonly table') end
  return tableOf(value)
end

function anyValue(...)
  if select('#', ...) == 0 then fail('bad argument (value expected)') end
  return (...)
end

-- As C converts on x64, where a number without an equivalent becomes the lowest integer.
function long(value, default)
  if value == nil and default then return default end
  value = asNumber(value) or expected('number', value)
  return toInteger(value) or toInteger(value < 0 and -(-value // 1) or value // 1) or math.mininteger
end

function unsignedLong(value)
  value = number(value)
  return value >= 2 ^ 63 and long(value - 2 ^ 63) ~ math.mininteger or long(value)
end

function int(value, default) return (long(value, default) + 0x80000000 & 0xffffffff) - 0x80000000 end

function unsignedToNumber(bits) return bits >= 0 and bits + 0.0 or (bits >> 1 | bits & 1) * 2.0 end

-- A function of Lua 5.1 has so much room for its arguments and results.
function checkResultCount(resultCount, argumentCount)
  if resultCount + argumentCount > 8000 then fail('too many results to unpack') end
end
