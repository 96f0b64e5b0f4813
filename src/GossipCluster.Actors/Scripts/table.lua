-- The table functions of Lua 5.1. They ignore metatables.
local rawget, rawset, select, lengthOf = rawget, rawset, select, host.length
local tableOf, writable, int, asText, spend, weigh = tableOf, writable, int, asText, spend, weigh
local MOVED_AT_ONCE = 4096
local tables = {}
library.table = tables

function tables.getn(list) return lengthOf(tableOf(list)) + 0.0 end
function tables.setn() fail("'setn' is obsolete") end

function tables.maxn(list)
  local largest = 0.0
  for key in next, tableOf(list) do
    if math.type(key) and key + 0.0 > largest then largest = key + 0.0 end
  end
  return largest
end

function tables.foreach(list, visit)
  callable(visit)
  for key, value in library.pairs(list) do
    local result = visit(key, value)
    if result ~= nil then return result end
  end
end

function tables.foreachi(list, visit)
  list = tableOf(list)
  callable(visit)
  for i = 1, lengthOf(list) do
    local result = visit(i + 0.0, rawget(list, i))
    if result ~= nil then return result end
  end
end

function tables.concat(list, separator, first, last)
  list = tableOf(list)
  separator = separator == nil and '' or text(separator)
  first = int(first, 1)
  local parts = {}
  for i = first, int(last, lengthOf(list)) do
    local value = rawget(list, i)
    parts[i - first + 1] = asText(value) or fail('invalid value (' .. type(value) .. ') at index ' .. i .. " in table for 'concat'")
  end
  return table.concat(parts, separator)
end

-- Moves the elements from `first` to `last` by one place, up or down. Only within the array of a table can many move at once.
local function shift(list, first, last, by)
  spend(last - first + 1)
  local metatable = debug.getmetatable(list)
  debug.setmetatable(list, nil)
  while first <= last do
    local room = host.arraySize(list) - by
    local count = by > 0 and (last <= room and last - first + 1 or 1) or math.min(last, room) - first + 1
    count = math.max(1, math.min(count, MOVED_AT_ONCE))
    local from = by > 0 and last - count + 1 or first
    table.move(list, from, from + count - 1, from + by)
    if count == 1 then afterStore(list, from + by) end
    if by > 0 then last = last - count else first = first + count end
  end
  debug.setmetatable(list, metatable)
end

function tables.insert(list, ...)
  local length = lengthOf(writable(list))
  local count = select('#', ...)
  if count == 1 then
    rawset(list, length + 1, (...))
    if ... == nil then afterStore(list, length + 1) end
    return
  end
  if count ~= 2 then fail("wrong number of arguments to 'insert'") end
  local position, value = ...
  position = int(position)
  if position <= length then shift(list, position, length, 1) end
  library.rawset(list, position, value)
end

function tables.remove(list, position)
  local length = lengthOf(tableOf(list))
  position = int(position, length)
  if position < 1 or position > length then return end
  local value = rawget(list, position)
  if position < length then shift(list, position + 1, length, -1) end
  rawset(list, length, nil)
  return value
end

local function ascending(a, b) return a < weigh(b) end

local function swap(list, i, j)
  local first = rawget(list, i)
  rawset(list, i, rawget(list, j))
  rawset(list, j, first)
end

local function swapIfLess(list, i, j, isLess)
  if not isLess(rawget(list, i), rawget(list, j)) then return false end
  swap(list, i, j)
  return true
end

-- The pivot is before the last element. Returns the place that it gets.
local function partition(list, first, last, isLess)
  local pivot, low, high = rawget(list, last - 1), first + 1, last - 2
  while true do
    while isLess(rawget(list, low), pivot) do
      if low > last then fail('invalid order function for sorting') end
      low = low + 1
    end
    while isLess(pivot, rawget(list, high)) do
      if high < first then fail('invalid order function for sorting') end
      high = high - 1
    end
    if high < low then break end
    swap(list, low, high)
    low, high = low + 1, high - 1
  end
  swap(list, last - 1, low)
  return low
end

-- Quicksort with the median of three. It makes the comparisons of Lua 5.1 in the same order, so equal elements end in the same places.
local function sort(list, first, last, isLess)
  if first >= last then return end
  swapIfLess(list, last, first, isLess)
  if last - first == 1 then return end
  local middle = (first + last) // 2
  if not swapIfLess(list, middle, first, isLess) then swapIfLess(list, last, middle, isLess) end
  if last - first == 2 then return end
  swap(list, middle, last - 1)
  local place = partition(list, first, last, isLess)
  if place - first < last - place then
    sort(list, first, place - 1, isLess)
    return sort(list, place + 1, last, isLess)
  end
  sort(list, place + 1, last, isLess)
  return sort(list, first, place - 1, isLess)
end

function tables.sort(list, isLess) sort(list, 1, lengthOf(tableOf(list)), isLess == nil and ascending or callable(isLess)) end

-- Each state of Lua 5.4 visits fields in another order, but scripts compare what they have encoded. Larger tables would cost too much.
function sortFields(encoded)
  if #encoded <= 1000 then tables.sort(encoded) end
end
