-- MessagePack as the cmsgpack of Redis reads and writes it. Tables below the 16th level are written as nil.
local pack, DEPTH_MAX = string.pack, 16

-- What follows each tag: a number, or the size of a string (from 0xd9), an array (from 0xdc) or a map (from 0xde).
local layouts = {
  [0xca] = 'f', [0xcb] = 'd', [0xcc] = 'I1', [0xcd] = 'I2', [0xce] = 'I4', [0xcf] = 'I8', [0xd0] = 'i1', [0xd1] = 'i2', [0xd2] = 'i4',
  [0xd3] = 'i8', [0xd9] = 'I1', [0xda] = 'I2', [0xdb] = 'I4', [0xdc] = 'I2', [0xdd] = 'I4', [0xde] = 'I2', [0xdf] = 'I4',
}

-- Uses the first tag from `tag` on that has room for the number.
local function tagged(tag, number)
  local fits, bytes = pcall(pack, '>B' .. layouts[tag], tag, number)
  return fits and bytes or tagged(tag + 1, number)
end

local function encode(value, depth)
  local kind = type(value)
  if kind == 'boolean' then return value and '\xc3' or '\xc2' end
  if kind == 'string' then return (#value < 32 and pack('B', 0xa0 + #value) or tagged(0xd9, #value)) .. value end
  if kind == 'number' then
    if not math.tointeger(value) then return tagged(string.unpack('f', pack('f', value)) == value and 0xca or 0xcb, value) end
    return value >= -32 and value < 128 and pack('b', value) or tagged(value < 0 and 0xd0 or 0xcc, value)
  end
  if kind ~= 'table' or depth == DEPTH_MAX then return '\xc0' end
  local parts, count, isArray = {}, 0, true
  for _ in next, value do count, isArray = count + 1, isArray and rawget(value, count + 1) ~= nil end
  for key, item in next, value do
    parts[isArray and key or #parts + 1] = (isArray and '' or encode(key, depth + 1)) .. encode(item, depth + 1)
  end
  return (count < 16 and pack('B', (isArray and 0x90 or 0x80) + count) or tagged(isArray and 0xdc or 0xde, count)) .. table.concat(parts)
end

local function decode(bytes, from)
  local tag, at = string.unpack('B', bytes, from)
  if tag < 0x80 or tag >= 0xe0 then return string.unpack('b', bytes, from) * 1.0, at end
  if tag == 0xc0 then return nil, at elseif tag == 0xc2 or tag == 0xc3 then return tag == 0xc3, at end
  local number
  if tag < 0xc0 then number, tag = tag % (tag < 0xa0 and 16 or 32), tag < 0x90 and 0xde or tag < 0xa0 and 0xdc or 0xd9
  else number, at = string.unpack('>' .. (layouts[tag] or error('Bad data format in input.')), bytes, at) end
  if tag < 0xd9 then return tag == 0xcf and number % 2 ^ 64 or number * 1.0, at end
  if tag < 0xdc then return string.unpack('c' .. number, bytes, at) end
  local result = {}
  for i = 1, number do
    local key = i
    if tag >= 0xde then key, at = decode(bytes, at) end
    result[key], at = decode(bytes, at)
  end
  return result, at
end

-- Returns the offset of the rest, or -1 at the end, and then the values.
local function decodeSome(bytes, countMax, offset)
  local values, count, at = {}, 0, (offset or 0) + 1
  while at <= #bytes and count < countMax do
    count = count + 1
    values[count], at = decode(bytes, at)
  end
  return at > #bytes and -1 or at - 1, library.unpack(values, 1, count)
end

library.cmsgpack = {
  pack = function(...)
    local values = table.pack(...)
    for i = 1, values.n do values[i] = encode(values[i], 0) end
    return table.concat(values)
  end,
  unpack = function(bytes) return select(2, decodeSome(bytes, math.huge)) end,
  unpack_one = function(bytes, offset) return decodeSome(bytes, 1, offset) end,
  unpack_limit = decodeSome,
}
