-- Operations on 32 bits, as in the LuaBitOp of Redis.
local number, toInteger, select = number, math.tointeger, select
local bit = {}
library.bit = bit

-- Adding this constant rounds a number, and leaves it in the lowest bits of the sum.
local function unsigned(value)
  value = number(value)
  local whole = value > -2 ^ 51 and value < 2 ^ 51 and toInteger(value)
  return (whole or string.unpack('I8', string.pack('d', value + (2 ^ 52 + 2 ^ 51)))) & 0xffffffff
end

local function signed(bits) return (bits & 0xffffffff ~ 0x80000000) - 2 ^ 31 end

for name, combine in pairs {
  band = function(a, b) return a & b end,
  bor = function(a, b) return a | b end,
  bxor = function(a, b) return a ~ b end,
} do
  bit[name] = function(first, ...)
    local bits, others = unsigned(first), { ... }
    for i = 1, select('#', ...) do bits = combine(bits, unsigned(others[i])) end
    return signed(bits)
  end
end

for name, shift in pairs {
  lshift = function(a, by) return a << by end,
  rshift = function(a, by) return a >> by end,
  arshift = function(a, by) return ((a ~ 0x80000000) - 0x80000000) >> by end,
  rol = function(a, by) return a << by | a >> 32 - by end,
  ror = function(a, by) return a >> by | a << 32 - by end,
} do
  bit[name] = function(a, by) return signed(shift(unsigned(a), unsigned(by) % 32)) end
end

function bit.tobit(a) return signed(unsigned(a)) end
function bit.bnot(a) return signed(~unsigned(a)) end
function bit.bswap(a) return signed(string.unpack('<I4', string.pack('>I4', unsigned(a)))) end

function bit.tohex(a, ...)
  local digits = select('#', ...) == 0 and 8 or signed(unsigned((...)))
  return string.sub(string.format(digits < 0 and '%08X' or '%08x', unsigned(a)), 9 - math.min(math.abs(digits), 8))
end
