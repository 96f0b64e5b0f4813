-- The string functions of Lua 5.1 that take no pattern.
local find, format, gsub, match, sub = string.find, string.format, string.gsub, string.match, string.sub
local text, long, spend = text, long, spend
local strings = {}
library.string = strings

function strings.len(s) return #text(s) + 0.0 end
function strings.sub(s, first, last) return sub(text(s), long(first), long(last, -1)) end
function strings.dump() unsupported('string.dump') end

for _, name in ipairs { 'lower', 'reverse', 'upper' } do
  local convert = string[name]
  strings[name] = function(s)
    s = text(s)
    spend(#s // 8)
    return convert(s)
  end
end

function strings.byte(s, ...)
  local first, last = ...
  first = long(first, 1)
  s = sub(text(s), first, long(last, first))
  if #s == 1 then return string.byte(s) + 0.0 end
  checkResultCount(#s, 1 + select('#', ...))
  local codes = { string.byte(s, 1, -1) }
  for i = 1, #codes do codes[i] = codes[i] + 0.0 end
  return table.unpack(codes)
end

function strings.char(...)
  local codes = { ... }
  for i = 1, select('#', ...) do
    codes[i] = int(codes[i])
    if codes[i] < 0 or codes[i] > 255 then fail('bad argument (invalid value)') end
  end
  return string.char(table.unpack(codes))
end

-- 5 MiB is more than the budget allows for a string, and little enough to be refused for that reason.
function strings.rep(s, count)
  s, count = text(s), int(count)
  if s == '' then return s end
  count = math.min(count, (5 << 20) // #s + 1)
  spend(count // 2)
  return string.rep(s, count)
end

local quoted = { ['"'] = '\\"', ['\\'] = '\\\\', ['\n'] = '\\\n', ['\r'] = '\\r', ['\0'] = '\\000' }

-- C ignores the flags that mean nothing for a conversion. Lua 5.4 refuses them.
local function only(allowed, flags) return '%' .. gsub(flags, '[^' .. allowed .. ']', '') end

-- By the letter of a conversion.
local conversions = {}

function conversions.c(value, flags, width)
  local code = long(value) == int(value) and long(value) & 0xff or 0
  return beforeZero(format(only('-', flags) .. width .. 'c', code))
end

function conversions.d(value, flags, width, precision) return format(only('-+ 0', flags) .. width .. precision .. 'd', long(value)) end
conversions.i = conversions.d

for letter, allowed in pairs { o = '-#0', u = '-0', x = '-#0', X = '-#0' } do
  conversions[letter] = function(value, flags, width, precision)
    return format(only(allowed, flags) .. width .. precision .. letter, unsignedLong(value))
  end
end

for letter in string.gmatch('eEfgG', '.') do
  conversions[letter] = function(value, flags, width, precision)
    local digits = format('%' .. flags .. width .. precision .. letter, number(value))
    spend(4 * #digits)
    return digits
  end
end

function conversions.q(value)
  value = text(value)
  spend(2 * #value)
  return '"' .. gsub(value, '["\\\n\r\0]', quoted) .. '"'
end

function conversions.s(value, flags, width, precision)
  value = text(value)
  if precision == '' and #value >= 100 then return value end
  return format(only('-', flags) .. width .. precision .. 's', beforeZero(sub(value, 1, 100)))
end

function strings.format(layout, ...)
  layout = text(layout)
  local values, used, parts, at = { ... }, 0, {}, 1
  while true do
    local mark = find(layout, '%', at, true)
    parts[#parts + 1] = sub(layout, at, mark and mark - 1)
    if not mark then return table.concat(parts) end
    local flags, width, precision, letter, after = match(layout, '^([-+ #0]*)(%d*)(%.?%d*)(.?)()', mark + 1)
    at = after
    if letter == '%' and after == mark + 2 then
      parts[#parts + 1] = '%'
    else
      if #flags > 5 or #width > 2 or #precision > 3 then fail('invalid format (flags, width or precision too long)') end
      if not conversions[letter] then fail("invalid option '%" .. letter .. "' to 'format'") end
      used = used + 1
      spend(50)
      parts[#parts + 1] = conversions[letter](values[used], flags, width, precision)
    end
  end
end
