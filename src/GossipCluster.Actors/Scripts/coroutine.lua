-- Coroutines of Lua 5.1. The node also uses yields, for commands and pauses. Those pass through the coroutines of the script.
local resume, yield, status, running, getinfo = coroutine.resume, coroutine.yield, coroutine.status, coroutine.running, debug.getinfo
local BY_SCRIPT = {}
local coroutines = {}
library.coroutine = coroutines

local function threadOf(value) return type(value) == 'thread' and value or fail('bad argument (coroutine expected)') end

local function relay(thread, isOk, ...)
  if not isOk then spend(100) end
  if not isOk or status(thread) == 'dead' then return isOk, ... end
  if rawequal((...), BY_SCRIPT) then return true, select(2, ...) end
  return relay(thread, resume(thread, yield(...)))
end

function coroutines.resume(thread, ...)
  local state = status(threadOf(thread))
  if state ~= 'suspended' then return false, 'cannot resume ' .. state .. ' coroutine' end
  return relay(thread, resume(thread, ...))
end

function coroutines.create(body)
  local frame = getinfo(callable(body), 'S')
  if frame.what == 'C' or isOfLibrary(frame) then fail('bad argument (Lua function expected)') end
  return coroutine.create(body)
end

local function unwrap(isOk, ...)
  if isOk then return ... end
  library.error((...))
end

function coroutines.wrap(body)
  local thread = coroutines.create(body)
  return function(...) return unwrap(coroutines.resume(thread, ...)) end
end

function coroutines.status(thread) return status(threadOf(thread)) end

function coroutines.running()
  local thread = running()
  return thread ~= scriptThread and thread or nil
end

-- In Lua 5.1, nothing can yield that a library function, a metamethod or a `for` loop has called.
function coroutines.yield(...)
  for depth = 1, math.maxinteger do
    spend(depth)
    local frame = getinfo(depth, 'Sn')
    if not frame then return yield(BY_SCRIPT, ...) end
    if frame.namewhat == 'for iterator' or depth > 1 and (frame.what == 'C' or isOfLibrary(frame)) then
      fail('attempt to yield across metamethod/C-call boundary')
    end
  end
end
