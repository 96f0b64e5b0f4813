-- Binary records as the struct of Redis reads and writes them on 64-bit Linux. Integers have at most 8 bytes.
local find, sub = string.find, string.sub
local sizes = { b = 1, B = 1, h = 2, H = 2, i = 4, I = 4, l = 8, L = 8, T = 8, f = 4, d = 8, x = 1, c = 1, s = 0 }

-- Calls `visit(letter, size, offset, order)` for each field. It returns the real size of the field. The result is the last offset.
local function walk(layout, offset, visit)
  local order, alignment = '<', 1
  for letter, digits in string.gmatch(text(layout), '([^ ])(%d*)') do
    local size = tonumber(digits) or sizes[letter]
    if not find(letter, digits == '' and '[<>!bBhHiIlLTfdxcs]' or '[!iIc]') or letter ~= 'c' and (size or 0) > 8 then
      error("invalid format option '" .. letter .. digits .. "'")
    end
    if letter == '<' or letter == '>' then order = letter
    elseif letter == '!' then alignment = size or 8
    else
      if letter ~= 'c' and size > 0 then offset = offset + -offset % math.min(size, alignment) end
      offset = offset + visit(letter, size, offset, order)
    end
  end
  return offset
end

local function bytesOf(letter, size, order, value)
  if letter == 's' then return text(value) .. '\0' end
  if letter == 'c' then return #text(value) >= size and sub(text(value), 1, size > 0 and size or -1) or error('string too short') end
  if letter == 'f' or letter == 'd' then return string.pack(order .. letter, value) end
  return string.pack(order .. 'I' .. size, whole(value + 0 >= 2 ^ 63 and value - 2 ^ 64 or value) & -1 >> 64 - 8 * size)
end

local function numberAt(bytes, letter, size, offset, order)
  local kind = find(letter, '[fd]') and letter or (find(letter, '%u') and 'I' or 'i') .. size
  local number = string.unpack(order .. kind, bytes, offset + 1)
  return kind == 'I8' and number % 2 ^ 64 or number * 1.0
end

library.struct = {}

function library.struct.pack(layout, ...)
  local values, used, parts, length = { ... }, 0, {}, 0
  walk(layout, 0, function(letter, size, offset, order)
    if letter ~= 'x' then used = used + 1 end
    local bytes = letter == 'x' and '\0' or bytesOf(letter, size, order, values[used])
    parts[#parts + 1], length = string.rep('\0', offset - length) .. bytes, offset + #bytes
    return #bytes
  end)
  return table.concat(parts)
end

-- Returns the values, and then the position after them. `c0` takes the value before it as its length.
function library.struct.unpack(layout, data, from)
  local bytes, values = text(data), {}
  local last = walk(layout, (whole(from) or 1) - 1, function(letter, size, offset, order)
    if letter == 's' then size = (find(bytes, '\0', offset + 1, true) or error('unfinished string in data')) - offset
    elseif letter == 'c' and size == 0 then size = whole(table.remove(values)) or error("format 'c0' needs a previous size") end
    if offset < 0 or size < 0 or size > #bytes - offset then error('data string too short') end
    if letter == 's' or letter == 'c' then values[#values + 1] = sub(bytes, offset + 1, offset + size - (letter == 's' and 1 or 0))
    elseif letter ~= 'x' then values[#values + 1] = numberAt(bytes, letter, size, offset, order) end
    return size
  end)
  values[#values + 1] = last + 1.0
  return library.unpack(values)
end

function library.struct.size(layout)
  return walk(layout, 0, function(letter, size) return size > 0 and size or error("option '" .. letter .. "' has no fixed size") end)
end
