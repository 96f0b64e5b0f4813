-- Lua 5.1, which Redis has, on top of Lua 5.4. Scripts see only what is in the table `library`.
-- The budget cannot interrupt a C function. So a function that could take more than linear time is written in Lua.
local find, sub, format = string.find, string.sub, string.format

-- Lua 5.1 has only floating-point numbers, and writes 5 where Lua 5.4 writes 5.0.
function text(value)
  if type(value) == 'string' then return value end
  return type(value) == 'number' and format('%.14g', value) or error('string expected, got ' .. type(value))
end

function whole(number) return number and math.tointeger((math.modf(number))) or number end

local function textIfNumber(value) return type(value) == 'number' and text(value) or value end

-- `a .. b` is compiled as `a .. joint .. b`, which Lua evaluates from the right.
local right
joint = setmetatable({}, { __metatable = false, __concat = function(a, b)
  if rawequal(a, joint) then right = b return joint end
  b, right = right, nil
  return textIfNumber(a) .. textIfNumber(b)
end })
function forgetOperand() right = nil end

local function knownEscape(letter) return not find(letter, '[abfnrtv\\"\'\r\n%d]') and letter end

-- Returns the last position of the token that begins at `at`, and its replacement if it needs one.
local function token(source, at)
  local _, last, level = find(source, '^%-%-%[(=*)%[', at)
  if not last then _, last, level = find(source, '^%[(=*)%[', at) end
  if last then return select(2, find(source, ']' .. level .. ']', last, true)) or #source end
  local quote = string.match(source, '^["\']', at)
  if quote then
    last = at - 1
    repeat last = find(source, '[\\' .. quote .. ']', last + 2) until not last or sub(source, last, last) == quote
    return last or #source, (string.gsub(sub(source, at, last), '\\(.)', knownEscape))
  end
  local word = string.match(source, '^%-%-[^\r\n]*', at) or string.match(source, '^%.?%d[%d.]*[eE][+-]%d+', at)
    or string.match(source, '^%.?%d[%w.]*', at) or string.match(source, '^%.+', at) or string.match(source, '^[%w_]+', at)
    or string.match(source, '^.%s*', at)
  local isInteger = find(word, '^%d+$') or find(word, '^0[xX]%x+$')
  return at + #word - 1, isInteger and word .. '.0' or word == '..' and '.. __joint .. '
end

-- The result takes the globals and `joint` as arguments. So it has no upvalue in which a script could keep something.
function compile(source)
  local parts, at = { 'local _ENV, __joint = ...; ' }, 1
  while at <= #source do
    local last, replacement = token(source, at)
    parts[#parts + 1], at = replacement or sub(source, at, last), last + 1
  end
  return load(table.concat(parts), '@user_script', 't', nil)
end

local strings, tables, maths, bit = {}, {}, {}, {}
library = { string = strings, table = tables, math = maths, bit = bit, _VERSION = 'Lua 5.1' }
for name in string.gmatch('assert error getmetatable ipairs next pairs pcall rawequal rawget select type', '%S+') do
  library[name] = _G[name]
end

function library.tostring(value) return tostring(textIfNumber(value)) end

local infinities = { inf = math.huge, ['+inf'] = math.huge, ['-inf'] = -math.huge }
function library.tonumber(value, base)
  local number
  if base and base ~= 10 then number = tonumber(text(value), base) else number = tonumber(value) or infinities[value] end
  return number and number * 1.0
end

-- Lua 5.4 would calculate with integers if both operands are strings.
for _, name in ipairs { '__add', '__sub', '__mul', '__mod' } do
  local calculate = getmetatable('')[name]
  getmetatable('')[name] = function(a, b) return calculate(library.tonumber(b) and library.tonumber(a) or a, b) end
end

function library.unpack(list, first, last)
  first, last = whole(first) or 1, whole(last) or rawlen(list)
  if last * 1.0 - first >= 8000 then error('too many results to unpack') end
  return table.unpack(list, first, last)
end

for _, name in ipairs { 'byte', 'len', 'lower', 'reverse', 'sub', 'upper' } do
  strings[name] = function(s, first, last) return string[name](text(s), whole(first), whole(last)) end
end

function strings.char(...)
  local codes = { ... }
  for i = 1, #codes do codes[i] = whole(codes[i]) end
  return string.char(table.unpack(codes))
end

-- 5 MiB is more than the budget allows for a string.
function strings.rep(s, count) return s == '' and s or string.rep(text(s), whole(math.min(count + 0, (5 << 20) // #text(s) + 1))) end

function strings.format(layout, ...)
  local values, i = table.pack(...), 0
  for kind in string.gmatch(text(layout), '%%[-+ #%d.]*(.?)') do
    if kind ~= '%' then
      i = i + 1
      if find(kind, '[cdiouxX]') then values[i] = whole(values[i])
      elseif find(kind, '[sq]') then values[i] = text(values[i])
      else values[i] = tonumber(values[i]) end
    end
  end
  return format(text(layout), table.unpack(values, 1, values.n))
end

tables.getn = rawlen

function tables.maxn(list)
  local largest = 0
  for key in next, list do largest = type(key) == 'number' and key > largest and key or largest end
  return largest
end

function tables.concat(list, separator, first, last)
  local parts = {}
  for i = whole(first) or 1, whole(last) or #list do parts[#parts + 1] = text(rawget(list, i)) end
  return table.concat(parts, text(separator or ''))
end

function tables.insert(list, ...)
  if select('#', ...) == 1 then list[#list + 1] = ... return end
  local position, value = whole((...)), select(2, ...)
  for i = #list, position, -1 do list[i + 1] = list[i] end
  list[position] = value
end

function tables.remove(list, position)
  position = whole(position) or #list
  if position < 1 or position > #list then return end
  local value = list[position]
  for i = position, #list do list[i] = list[i + 1] end
  return value
end

local function ascending(a, b) return a < b end

-- A merge sort, because a script cannot pause inside table.sort.
local function sort(list, spare, first, last, isLess)
  if first >= last then return end
  local middle = (first + last) // 2
  sort(list, spare, first, middle, isLess)
  sort(list, spare, middle + 1, last, isLess)
  for i = first, middle do spare[i - first + 1] = list[i] end
  local from, to = middle + 1, first
  for i = 1, middle - first + 1 do
    while from <= last and isLess(list[from], spare[i]) do list[to], from, to = list[from], from + 1, to + 1 end
    list[to], to = spare[i], to + 1
  end
end

function tables.sort(list, isLess) sort(list, {}, 1, #list, isLess or ascending) end

-- Each state of Lua 5.4 visits fields in another order, but scripts compare what they have encoded. Larger tables would cost too much.
function sortFields(encoded)
  if #encoded <= 1000 then tables.sort(encoded) end
end

for name in string.gmatch('abs acos asin atan ceil cos deg exp floor fmod log rad sin sqrt tan', '%S+') do
  maths[name] = function(...) return math[name](...) * 1.0 end
end
for _, name in ipairs { 'min', 'max' } do
  maths[name] = function(best, ...)
    local others = table.pack(...)
    for i = 1, others.n do best = math[name](best * 1.0, others[i] * 1.0) end
    return best * 1.0
  end
end
maths.huge, maths.pi, maths.modf, maths.mod, maths.atan2 = math.huge, math.pi, math.modf, maths.fmod, maths.atan
function maths.pow(a, b) return a ^ b end
function maths.ldexp(a, b) return a * 2 ^ b end
function maths.log10(a) return math.log(a, 10) end
function maths.randomseed(seed) math.randomseed(whole(seed)) end
function maths.random(a, b) return a and math.random(b and whole(a) or 1, whole(b or a)) * 1.0 or math.random() end

local function unsigned(number) return math.floor(number % 2 ^ 32 + 0.5) & 0xffffffff end
local function signed(bits) return ((bits & 0xffffffff ~ 0x80000000) - 0x80000000) * 1.0 end
for name, combine in pairs {
  band = function(a, b) return a & b end,
  bor = function(a, b) return a | b end,
  bxor = function(a, b) return a ~ b end,
  lshift = function(a, b) return a << b % 32 end,
  rshift = function(a, b) return a >> b % 32 end,
  arshift = function(a, b) return signed(a) // 2 ^ (b % 32) end,
  rol = function(a, b) return a << b % 32 | a >> -b % 32 end,
  ror = function(a, b) return a >> b % 32 | a << -b % 32 end,
} do
  bit[name] = function(first, ...)
    local bits, others = unsigned(first), table.pack(...)
    for i = 1, others.n do bits = combine(bits, unsigned(others[i])) end
    return signed(bits)
  end
end
function bit.tobit(a) return signed(unsigned(a)) end
function bit.bnot(a) return signed(~unsigned(a)) end
function bit.bswap(a) return signed(string.unpack('<I4', string.pack('>I4', unsigned(a)))) end
function bit.tohex(a, digits) return sub(format((digits or 8) < 0 and '%08X' or '%08x', unsigned(a)), -math.abs(digits or 8)) end
