-- The mathematical functions of Lua 5.1, and the random numbers of Redis.
local number, int, select = number, int, select
local RADIANS_PER_DEGREE = math.pi / 180
local maths = { huge = math.huge, pi = math.pi }
library.math = maths

for name in string.gmatch('abs acos asin atan cos cosh exp log sin sinh sqrt tan tanh', '%S+') do
  local calculate = host[name] or math[name]
  maths[name] = function(x) return calculate(number(x)) end
end

function maths.floor(x) return number(x) // 1 end
function maths.ceil(x) return -(-number(x) // 1) end
function maths.deg(x) return number(x) / RADIANS_PER_DEGREE end
function maths.rad(x) return number(x) * RADIANS_PER_DEGREE end
function maths.log10(x) return math.log(number(x), 10) end
function maths.atan2(y, x) return math.atan(number(y), number(x)) end
function maths.pow(x, y) return host.pow(number(x), number(y)) end
function maths.ldexp(x, exponent) return host.ldexp(number(x), int(exponent)) end
function maths.fmod(x, y) return math.fmod(number(x), number(y)) end
maths.mod = maths.fmod

function maths.modf(x)
  x = number(x)
  local whole = x < 0 and maths.ceil(x) or x // 1
  if x ~= whole then return whole, x - whole end
  return whole, (x < 0 or 1 / x < 0) and -0.0 or 0.0
end

function maths.frexp(x)
  x = number(x)
  if x == 0 or x - x ~= 0 then return x, 0.0 end
  local scale = math.abs(x) < 2 ^ -1000 and 100 or 0
  local exponent = (string.unpack('I8', string.pack('d', x * 2 ^ scale)) >> 52 & 0x7ff) - 1022 - scale
  return host.ldexp(x, -exponent), exponent + 0.0
end

local function extreme(isBetter)
  return function(best, ...)
    best = number(best)
    local others = { ... }
    for i = 1, select('#', ...) do
      local other = number(others[i])
      if isBetter(other, best) then best = other end
    end
    return best
  end
end
maths.min = extreme(function(a, b) return a < b end)
maths.max = extreme(function(a, b) return a > b end)

-- The generator of lrand48 in POSIX.
local state
function maths.randomseed(seed) state = (int(seed) & 0xffffffff) << 16 | 0x330e end

function maths.random(...)
  state = state * 0x5deece66d + 0xb & 0xffffffffffff
  local fraction = (state >> 17) % 0x7fffffff / 0x7fffffff
  local count = select('#', ...)
  if count == 0 then return fraction end
  if count > 2 then fail('wrong number of arguments') end
  local least, most = count == 2 and int((...)) or 1, int((select(count, ...)))
  if least > most then fail('bad argument (interval is empty)') end
  return fraction * int(most - least + 1) // 1 + least
end
