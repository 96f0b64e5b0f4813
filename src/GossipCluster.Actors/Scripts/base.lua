-- The global functions of Lua 5.1.
local type, numberType, toInteger, select, rawget, rawNext = type, math.type, math.tointeger, select, rawget, next
local anyValue, tableOf, int, spend, shownKey = anyValue, tableOf, int, spend, shownKey
local SOURCE_BYTES_MAX = 64 << 10

library.type, library.rawequal = type, rawequal

function library.rawget(list, ...) return rawget(tableOf(list), (anyValue(...))) end

function library.rawset(list, key, ...)
  rawset(writable(list), noteKey(list, key), (anyValue(...)))
  afterStore(list, key)
  return list
end

local function nextField(list, key)
  local following, value = rawNext(tableOf(list), numberType(key) and toInteger(key) or key)
  if following == nil then return nil end
  return shownKey(list, following), value
end

local function nextElement(list, position)
  position = int(position) + 1
  local value = rawget(tableOf(list), position)
  if value ~= nil then return position + 0.0, value end
end

function library.next(list, key) return nextField(list, key) end
function library.pairs(list) return nextField, tableOf(list) and list, nil end
function library.ipairs(list) return nextElement, tableOf(list) and list, 0.0 end

function library.select(which, ...)
  local count = select('#', ...)
  spend(count)
  if type(which) == 'string' and string.byte(which) == string.byte('#') then return count + 0.0 end
  which = int(which)
  if which == 0 or which < -count then fail('bad argument (index out of range)') end
  return select(which, ...)
end

function library.unpack(list, ...)
  list = tableOf(list)
  local first, last = ...
  first, last = int(first, 1), int(last, host.length(list))
  checkResultCount(last - first + 1, 1 + select('#', ...))
  spend(last - first)
  if not getmetatable(list) then return table.unpack(list, first, last) end
  local copy = {}
  for i = first, last do copy[i - first + 1] = rawget(list, i) end
  return table.unpack(copy, 1, last - first + 1)
end

function library.tostring(...)
  local value = anyValue(...)
  local handler = handlerOf(value, '__tostring')
  if handler ~= nil then return (handler(value)) end
  return asText(value) or type(value) == 'userdata' and 'userdata: (nil)' or tostring(value)
end

-- As strtoul in C, which wraps a negative number around and stops at the largest.
local function parseInBase(s, base)
  spend(#s)
  local _, spaces = string.find(s, '^%s*')
  local sign, digits, after = string.match(s, '^([+-]?)(%w*)%s*()', spaces + 1)
  if base == 16 and string.find(digits, '^0[xX].') then digits = string.sub(digits, 3) end
  if digits == '' or after <= #s then return nil end
  local bits, overflows = 0, false
  for i = 1, #digits do
    local digit = tonumber(string.sub(digits, i, i), base)
    if not digit then return nil end
    local high = (bits >> 32) * base + ((bits & 0xffffffff) * base + digit >> 32)
    overflows = overflows or high > 0xffffffff
    bits = bits * base + digit
  end
  return unsignedToNumber(overflows and -1 or sign == '-' and -bits or bits)
end

function library.tonumber(...)
  local value, base = ...
  if value ~= nil and base == nil then return asNumber(value) end
  base = int(base, 10)
  if base == 10 then return asNumber(anyValue(...)) end
  value = text(value)
  if base < 2 or base > 36 then fail('bad argument (base out of range)') end
  return parseInBase(beforeZero(value), base)
end

function library.error(problem, level)
  level = int(level, 1)
  if level > 0 and asText(problem) then problem = positionAt(level) .. asText(problem) end
  error(problem, 0)
end

function library.assert(...)
  if anyValue(...) then return ... end
  local _, message = ...
  fail(message == nil and 'assertion failed!' or beforeZero(text(message)))
end

-- Lua 5.4 also catches a lack of memory. Counting then ends the script.
local function caught(handler, isOk, ...)
  if isOk then return true, ... end
  spend(100)
  return false, handler((...))
end

-- For a table, Redis returns its field `err`: alone if that is a text, otherwise after the table.
local function plainError(problem)
  if type(problem) ~= 'table' then return problem end
  local message = problem.err
  if asText(message) then return message end
  return problem, message
end

function library.pcall(action, ...) return caught(plainError, pcall(action, ...)) end

-- The handler runs after the stack has unwound. In Lua's own xpcall, it could not pause.
function library.xpcall(action, ...)
  local handler = anyValue(...)
  local function handle(problem)
    local isOk, result = pcall(handler, problem)
    if not isOk or type(handler) ~= 'function' then return 'error in error handling' end
    return result
  end
  return caught(handle, pcall(action))
end

-- Returns a function, or nil and the syntax error.
function compile(source, name)
  local translated, problem = host.translate(source)
  spend(0)
  if not translated then return nil, debug.getinfo(load('', name), 'S').short_src .. ':' .. problem end
  local chunk
  chunk, problem = load(translated, name, 't', nil)
  spend(0)
  if not chunk then unsupported('a function as large as this one (' .. problem .. ')') end
  return chunk(library._G, table.unpack(operators))
end

-- The budget cannot interrupt the compiler, so the text has the limit of a script.
function library.loadstring(source, name)
  source = text(source)
  if #source > SOURCE_BYTES_MAX then unsupported('a chunk this long: it has at most ' .. SOURCE_BYTES_MAX .. ' bytes') end
  return compile(source, name == nil and source or text(name))
end

local function readAll(read)
  local parts = {}
  repeat
    local part = read()
    parts[#parts + 1] = part == nil and '' or asText(part) or fail('reader function must return a string')
  until parts[#parts] == ''
  return table.concat(parts)
end

function library.load(read, name)
  name = name == nil and '=(load)' or text(name)
  local isOk, source = pcall(readAll, callable(read))
  if not isOk then return nil, source end
  return library.loadstring(source, name)
end

function library.collectgarbage() unsupported('collectgarbage') end
function library.gcinfo() unsupported('gcinfo') end
