-- Operators and metatables of Lua 5.1. LuaTranslator writes calls of the functions at the end of this file.
local type, rawget, rawequal, getmetatable = type, rawget, rawequal, getmetatable
local asNumber, asText, spend, lengthOf, pow = asNumber, asText, spend, host.length, host.pow

-- A table of a script has a copy of `events` as its real metatable, with that of the script in `__metatable`. So Lua 5.4 finds no event
-- that Lua 5.1 lacks. Nor does it find `__mode`: weak tables would make work for the collector that the budget cannot count.
local events = {}
local realMetatables = setmetatable({}, { __mode = 'kv' })

function handlerOf(value, event)
  local metatable = getmetatable(value)
  if metatable then return rawget(metatable, event) end
  return nil
end
local handlerOf = handlerOf

local function realMetatableOf(metatable)
  local real = realMetatables[metatable]
  if real then return real end
  real = { __metatable = metatable }
  for event, handler in next, events do real[event] = handler end
  realMetatables[metatable] = real
  return real
end

function library.getmetatable(...)
  local value = anyValue(...)
  local shown = handlerOf(value, '__metatable')
  if shown ~= nil then return shown end
  return getmetatable(value) or nil
end

function library.setmetatable(target, ...)
  local metatable = anyValue(...)
  writable(target)
  if metatable ~= nil then tableOf(metatable) end
  if handlerOf(target, '__metatable') ~= nil then fail('cannot change a protected metatable') end
  return debug.setmetatable(target, metatable and realMetatableOf(metatable))
end

function events.__index(target, key)
  local handler = handlerOf(target, '__index')
  if handler == nil then return nil end
  if type(handler) == 'function' then return (handler(target, key)) end
  return handler[key]
end

function events.__newindex(target, key, value)
  local handler = handlerOf(target, '__newindex')
  if key == nil or key ~= key then fail('table index is ' .. (key and 'NaN' or 'nil')) end
  if handler == nil then rawset(target, key, value)
  elseif type(handler) == 'function' then handler(target, key, value)
  else handler[noteKey(handler, key)] = value end
end

function events.__call(target, ...)
  local handler = handlerOf(target, '__call')
  if type(handler) ~= 'function' then fail('attempt to call a table value') end
  return handler(target, ...)
end

-- Two values are compared by a handler only if both have the same one.
local function commonHandler(a, b, event)
  local handler = handlerOf(a, event)
  if rawequal(handler, handlerOf(b, event)) then return handler end
  return nil
end

local function failToCompare(a, b)
  fail('attempt to compare ' .. (type(a) == type(b) and 'two ' .. type(a) .. ' values' or type(a) .. ' with ' .. type(b)))
end

function events.__eq(a, b)
  local handler = commonHandler(a, b, '__eq')
  return handler ~= nil and (handler(a, b))
end

function events.__lt(a, b)
  local handler = commonHandler(a, b, '__lt')
  if handler == nil then failToCompare(a, b) end
  return (handler(a, b))
end

function events.__le(a, b)
  local handler = commonHandler(a, b, '__le')
  if handler == nil then return not events.__lt(b, a) end
  return (handler(a, b))
end

local function byHandler(a, b, event, action, culprit)
  local handler = handlerOf(a, event)
  if handler == nil then handler = handlerOf(b, event) end
  if handler == nil then fail('attempt to ' .. action .. ' a ' .. type(culprit) .. ' value') end
  return (handler(a, b))
end

local function arithmetic(event, calculate)
  return function(a, b)
    local x, y = asNumber(a), asNumber(b)
    if x and y then return calculate(x, y) end
    if x then return byHandler(a, b, event, 'perform arithmetic on', b) end
    return byHandler(a, b, event, 'perform arithmetic on', a)
  end
end

for event, calculate in pairs {
  __add = function(a, b) return a + b end,
  __sub = function(a, b) return a - b end,
  __mul = function(a, b) return a * b end,
  __div = function(a, b) return a / b end,
  __unm = function(a) return -a end,
} do
  events[event] = arithmetic(event, calculate)
  getmetatable('')[event] = events[event]
end

local modulo = arithmetic('__mod', function(a, b) return a - a // b * b end)
local power = arithmetic('__pow', pow)

local function length(value)
  local kind = type(value)
  if kind == 'string' then return #value + 0.0 end
  if kind == 'table' then return lengthOf(value) + 0.0 end
  fail('attempt to get length of a ' .. kind .. ' value')
end

local function join(a, b)
  if type(a) == 'string' and type(b) == 'string' then return a .. b end
  local x, y = asText(a), asText(b)
  if x and y then return x .. y end
  if x then return byHandler(a, b, '__concat', 'concatenate', b) end
  return byHandler(a, b, '__concat', 'concatenate', a)
end

-- Counts the work of a comparison with this value.
function weigh(value)
  if type(value) == 'string' and #value > 256 then spend(#value // 32) end
  return value
end

-- Returns the first value of a numeric loop, and leaves its limit and step in `range`. Lua 5.1 subtracts the step and adds it again.
local range = {}
local function start(first, limit, step)
  first = asNumber(first) or fail("'for' initial value must be a number")
  limit = asNumber(limit) or fail("'for' limit must be a number")
  step = asNumber(step) or fail("'for' step must be a number")
  first = first - step + step
  local runs = step > 0 and first <= limit or step <= 0 and limit <= first
  if runs and step == 0 then unsupported('a loop with the step 0') end
  range[1] = runs and limit or 0.0
  range[2] = runs and step or 1.0
  return runs and first or 1.0
end

-- Lua 5.1 makes room for a key even if it gets nil. The length of a table with holes depends on that.
function afterStore(list, key)
  if type(list) ~= 'table' or rawget(list, key) ~= nil or type(key) ~= 'number' or handlerOf(list, '__newindex') ~= nil then return end
  rawset(list, key, true)
  rawset(list, key, nil)
end

-- Returns the table of a store, and leaves it in `range` for the call of noteKey that follows.
local function target(list, key)
  noteKey(list, key)
  range[1] = list
  return list
end

-- A constructor has no table yet that could note the key -0. So it stores that value under another key, from where `built` moves it.
local MINUS_ZERO = {}
local function fieldKey(key) return key == 0 and 1 / key < 0 and MINUS_ZERO or key end

local function built(list)
  local value = list[MINUS_ZERO]
  if value == nil then return list end
  if list[0] ~= nil then unsupported('the keys 0 and -0 in one constructor') end
  list[MINUS_ZERO] = nil
  list[noteKey(list, -0.0)] = value
  return list
end

local function three(iterator, state, first) return iterator, state, first end
local function pass(...) return ... end
local function pack(...) return { n = select('#', ...) + 0.0, ... } end

-- In the order of LuaTranslator.Header.
operators = { modulo, power, length, join, weigh, start, range, afterStore, noteKey, target, fieldKey, built, three, pass, pack }
