-- Binary records as the struct of Redis reads and writes them on 64-bit Linux. Integers have at most 8 bytes.
local find, sub = string.find, string.sub
local sizes = { b = 1, B = 1, h = 2, H = 2, i = 4, I = 4, l = 8, L = 8, T = 8, f = 4, d = 8, x = 1, c = 1, s = 0, ['!'] = 8 }
local struct = {}
library.struct = struct

local function sizeOf(letter, digits)
  local allowed = digits == '' and '[ <>!bBhHiIlLTfdxcs]' or '[!iIc]'
  if not find(letter, allowed) then fail("invalid format option '" .. letter .. digits .. "'") end
  local size = tonumber(digits) or sizes[letter]
  if digits == '' then return size end
  if size > 0x7fffffff or find(letter, '[iI]') and size > 32 then fail('integral size ' .. digits .. ' is too large') end
  if letter == '!' and (size == 0 or size & size - 1 ~= 0) then fail('alignment ' .. size .. ' is not a power of 2') end
  if find(letter, '[iI]') and (size == 0 or size > 8) then unsupported('integers of ' .. size .. ' bytes in struct') end
  return size
end

-- Calls `visit(letter, size, offset, order)` for each field. It returns the real size of the field. The result is the last offset.
local function walk(layout, offset, visit)
  local order, alignment = '<', 1
  layout = beforeZero(text(layout))
  spend(#layout)
  for letter, digits in string.gmatch(layout, '(.)(%d*)') do
    local size = sizeOf(letter, digits)
    if letter == '<' or letter == '>' then order = letter
    elseif letter == '!' then alignment = size
    elseif letter ~= ' ' then
      local mask = math.min(size, alignment) - 1
      if letter ~= 'c' and size > 0 then offset = offset + (mask + 1 - (offset & mask) & mask) end
      offset = offset + visit(letter, size, offset, order)
    end
  end
  return offset
end

local function bytesOf(letter, size, order, value)
  if letter == 's' then return text(value) .. '\0' end
  if letter == 'c' then return #text(value) >= size and sub(text(value), 1, size > 0 and size or -1) or fail('string too short') end
  if letter == 'f' or letter == 'd' then return string.pack(order .. letter, number(value)) end
  return string.pack(order .. 'I' .. size, unsignedLong(value) & -1 >> 64 - 8 * size)
end

local function numberAt(bytes, letter, size, offset, order)
  local kind = find(letter, '[fd]') and letter or (find(letter, '%u') and 'I' or 'i') .. size
  local value = string.unpack(order .. kind, bytes, offset + 1)
  return kind == 'I8' and unsignedToNumber(value) or value * 1.0
end

function struct.pack(layout, ...)
  local values, used, parts, length = { ... }, 0, {}, 0
  walk(layout, 0, function(letter, size, offset, order)
    if letter ~= 'x' then used = used + 1 end
    local bytes = letter == 'x' and '\0' or bytesOf(letter, size, order, values[used])
    parts[#parts + 1] = string.rep('\0', offset - length) .. bytes
    length = offset + #bytes
    return #bytes
  end)
  return table.concat(parts)
end

-- Returns the values, and then the position after them. `c0` takes the value before it as its length.
function struct.unpack(layout, data, from)
  local bytes, values = text(data), {}
  from = long(from, 1)
  if from < 1 or from > #bytes + 1 and find(text(layout), '^[^\0]') then fail('bad argument (offset is outside of the data)') end
  local last = walk(layout, from - 1, function(letter, size, offset, order)
    if letter == 's' then size = (find(bytes, '\0', offset + 1, true) or fail('unfinished string in data')) - offset
    elseif letter == 'c' and size == 0 then
      size = unsignedLong(asNumber((table.remove(values))) or fail("format 'c0' needs a previous size"))
    end
    if size < 0 or size > #bytes - offset then fail('data string too short') end
    if letter == 's' or letter == 'c' then values[#values + 1] = sub(bytes, offset + 1, offset + size - (letter == 's' and 1 or 0))
    elseif letter ~= 'x' then values[#values + 1] = numberAt(bytes, letter, size, offset, order) end
    return size
  end)
  values[#values + 1] = last + 1.0
  checkResultCount(#values, 2)
  return table.unpack(values)
end

-- Only here, Redis ignores the letters and digits that mean nothing.
function struct.size(layout)
  spend(4 * #text(layout))
  layout = string.gsub(' ' .. text(layout), '([^!iIc%d])%d+', '%1')
  layout = string.gsub(layout, '[aegjkm-rt-wyzAC-GJKM-SU-Z]', '')
  return walk(layout, 0, function(letter, size) return size > 0 and size or fail("option '" .. letter .. "' has no fixed size") end) + 0.0
end
