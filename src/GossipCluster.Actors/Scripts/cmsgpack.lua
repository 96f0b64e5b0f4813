-- MessagePack as the cmsgpack of Redis reads and writes it. Tables below the 16th level are written as nil.
local pack, unpack, byte, DEPTH_MAX = string.pack, string.unpack, string.byte, 16

-- `tag` is that for a size of 16 bits. The next one is for 32 bits.
local function sized(tag, size) return size <= 0xffff and pack('>BI2', tag, size) or pack('>BI4', tag + 1, size) end

-- By the type of the value.
local writers = {}
for kind in string.gmatch('nil function userdata thread', '%S+') do writers[kind] = function() return '\xc0' end end
function writers.boolean(value) return value and '\xc3' or '\xc2' end
function writers.string(s) return (#s < 32 and pack('B', 0xa0 + #s) or #s <= 0xff and pack('BB', 0xd9, #s) or sized(0xda, #s)) .. s end

function writers.number(n)
  if not math.tointeger(n) then return unpack('f', pack('f', n)) == n and pack('>Bf', 0xca, n) or pack('>Bd', 0xcb, n) end
  if n > 0xffff then return n <= 0xffffffff and pack('>BI4', 0xce, n) or pack('>BI8', 0xcf, n) end
  if n > 0x7f then return n <= 0xff and pack('BB', 0xcc, n) or pack('>BI2', 0xcd, n) end
  if n >= -0x80 then return n >= -32 and pack('b', n) or pack('Bb', 0xd0, n) end
  return n >= -0x8000 and pack('>Bi2', 0xd1, n) or n >= -0x80000000 and pack('>Bi4', 0xd2, n) or pack('>Bi8', 0xd3, n)
end

function writers.table(value, depth)
  if depth == DEPTH_MAX then return '\xc0' end
  value = tableOf(value)
  local parts, count, isArray, below = {}, 0, true, depth + 1
  for _ in next, value do
    count = count + 1
    if rawget(value, count) == nil then isArray = false break end
  end
  for key, item in next, value do
    local bytes = writers[type(item)](item, below)
    if isArray then parts[key] = bytes else parts[#parts + 1] = writers[type(key)](key, below) .. bytes end
  end
  if not isArray then sortFields(parts) end
  return (#parts < 16 and pack('B', (isArray and 0x90 or 0x80) + #parts) or sized(isArray and 0xdc or 0xde, #parts)) .. table.concat(parts)
end

-- By tag. A reader takes the position of its tag, and returns the value and the position after it.
local readers = setmetatable({}, { __index = function(_, tag) fail(tag and 'Bad data format in input.' or 'Missing bytes in input.') end })

local function readArray(bytes, count, at)
  local result = {}
  for i = 1, count do
    result[i], at = readers[byte(bytes, at)](bytes, at)
    if result[i] == nil then afterStore(result, i) end
  end
  return result, at
end

local function readMap(bytes, count, at)
  local result = {}
  for _ = 1, count do
    local key, after = readers[byte(bytes, at)](bytes, at)
    result[key], at = readers[byte(bytes, after)](bytes, after)
  end
  return result, at
end

local function constant(value) return function(_, at) return value, at + 1 end end
local function stringOf(layout) return function(bytes, at) return unpack(layout, bytes, at) end end
local function tableOf(layout, read) return function(bytes, at) return read(bytes, unpack(layout, bytes, at)) end end

readers[0xc0], readers[0xc2], readers[0xc3] = constant(nil), constant(false), constant(true)
readers[0xd9], readers[0xda], readers[0xdb] = stringOf('>xs1'), stringOf('>xs2'), stringOf('>xs4')
readers[0xdc], readers[0xdd] = tableOf('>xI2', readArray), tableOf('>xI4', readArray)
readers[0xde], readers[0xdf] = tableOf('>xI2', readMap), tableOf('>xI4', readMap)
for number = -32, 127 do readers[number & 0xff] = constant(number * 1.0) end
for length = 0, 31 do readers[0xa0 + length] = stringOf('xc' .. length) end
for count = 0, 15 do
  readers[0x80 + count] = function(bytes, at) return readMap(bytes, count, at + 1) end
  readers[0x90 + count] = function(bytes, at) return readArray(bytes, count, at + 1) end
end
for i, layout in ipairs { '>xf', '>xd', '>xI1', '>xI2', '>xI4', '>xI8', '>xi1', '>xi2', '>xi4', '>xi8' } do
  readers[0xc9 + i] = function(bytes, at)
    local number, after = unpack(layout, bytes, at)
    return number * 1.0, after
  end
end

-- Returns the offset of the rest, or -1 at the end, and then the values. Without a limit and an offset, it returns only all values.
local function decodeSome(bytes, countMax, offset)
  bytes = text(bytes)
  if offset < 0 or countMax < 0 or offset > #bytes then fail('Invalid request to unpack with this offset and limit.') end
  local takesAll = countMax == 0 and offset == 0
  local values, count, at = {}, 0, offset + 1
  while at <= #bytes and (takesAll or count < countMax) do
    count = count + 1
    checkResultCount(count, 1)
    values[count], at = readers[byte(bytes, at)](bytes, at)
  end
  if takesAll then return table.unpack(values, 1, count) end
  return at > #bytes and -1.0 or at - 1.0, table.unpack(values, 1, count)
end

local cmsgpack = { _NAME = 'cmsgpack', _VERSION = 'lua-cmsgpack 0.4.0' }
library.cmsgpack = cmsgpack

function cmsgpack.pack(...)
  anyValue(...)
  local values = table.pack(...)
  for i = 1, values.n do values[i] = writers[type(values[i])](values[i], 0) end
  return table.concat(values)
end

function cmsgpack.unpack(bytes) return decodeSome(bytes, 0, 0) end
function cmsgpack.unpack_one(bytes, offset) return decodeSome(bytes, 1, long(offset, 0)) end
function cmsgpack.unpack_limit(bytes, countMax, offset) return decodeSome(bytes, long(countMax), long(offset, 0)) end
