-- The table `redis`, the protection of everything that scripts share, and the coroutine that LuaInterpreter resumes.
local SHA1, NEXT_SCRIPT = 1, 4
local SOURCE_BYTES_MAX = 64 << 10
local yield, protocol = coroutine.yield, 2
local redis = {
  LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
  REPL_NONE = 0, REPL_AOF = 1, REPL_SLAVE = 2, REPL_REPLICA = 2, REPL_ALL = 3,
  REDIS_VERSION = '7.0.0', REDIS_VERSION_NUM = 0x070000,
}
library.redis, library.server = redis, redis

local function errorIn(value) return type(value) == 'table' and type(rawget(value, 'err')) == 'string' and value.err end

function redis.pcall(...)
  local words, count = { ... }, select('#', ...)
  if count == 0 then return { err = 'ERR Please specify at least one argument for this redis lib call' } end
  for i = 1, count do
    local kind = type(words[i])
    if kind == 'number' then words[i] = string.format('%.17g', words[i])
    elseif kind ~= 'string' then return { err = 'ERR Lua redis lib command arguments must be strings or integers' } end
  end
  return yield(words, protocol)
end

function redis.call(...)
  local reply = redis.pcall(...)
  return errorIn(reply) and error(reply) or reply
end

function redis.error_reply(message)
  message = string.match(text(message), '^%-?(.*)')
  return { err = string.find(message, ' ') and message or 'ERR ' .. message }
end

function redis.status_reply(message) return { ok = text(message) } end
function redis.sha1hex(value) return yield({ text(value or error('wrong number of arguments')) }, SHA1) end
function redis.setresp(version) protocol = (version == 2 or version == 3) and version or error('RESP version must be 2 or 3.') end
function redis.set_repl(mode) assert(mode == redis.REPL_ALL, 'All effects of a script are replicated.') end
function redis.replicate_commands() return true end

-- Clients may not write to the log of a node.
function redis.log() end

-- The handler runs after the stack has unwound. In Lua's own xpcall, it could run inside the hook, where nothing is counted.
local function handled(handler, isOk, ...)
  if isOk then return true, ... else return false, (select(2, pcall(handler, (...)))) end
end
local function plainError(problem) return errorIn(problem) or problem end
function library.xpcall(action, handler) return handled(handler, pcall(action)) end
function library.pcall(...) return handled(plainError, pcall(...)) end

local shared = { [joint] = true }
local function refuse() error('Attempt to modify a readonly table', 2) end
local sealed = setmetatable({}, { __newindex = refuse, __metatable = false })
local function readOnly(content)
  local proxy = setmetatable({}, { __index = content, __newindex = refuse, __metatable = sealed })
  shared[proxy] = true
  return proxy
end
shared[sealed] = true

function library.rawset(target, key, value) return shared[target] and refuse() or rawset(target, key, value) end

-- Only these events are copied. Finalizers and weak tables would make work for the collector that the budget cannot count.
local events = {
  '__index', '__newindex', '__call', '__tostring', '__concat', '__metatable',
  '__add', '__sub', '__mul', '__div', '__mod', '__pow', '__unm', '__eq', '__lt', '__le',
}
function library.setmetatable(target, metatable)
  if shared[target] then refuse() end
  if type(target) ~= 'table' then error('table expected, got ' .. type(target)) end
  if metatable == nil then return debug.setmetatable(target, nil) end
  local copy = { __metatable = metatable }
  for _, event in ipairs(events) do copy[event] = rawget(metatable, event) or copy[event] end
  return debug.setmetatable(target, copy)
end

local globals = setmetatable({}, { __index = function(_, name)
  error("Script attempted to access nonexistent global variable '" .. text(name) .. "'", 2)
end })

-- The budget cannot interrupt the compiler, so the text has the limit of a script.
function library.loadstring(source)
  if #text(source) > SOURCE_BYTES_MAX then return nil, 'a chunk has at most ' .. SOURCE_BYTES_MAX .. ' bytes' end
  local chunk, problem = compile('return function(...) ' .. text(source) .. '\nend')
  if chunk then return chunk(globals._G, joint) else return nil, problem end
end

for name, value in pairs(library) do globals[name] = type(value) == 'table' and readOnly(value) or value end
globals._G = readOnly(globals)
local ofStrings = getmetatable('')
ofStrings.__index, ofStrings.__metatable = library.string, sealed

local flags = {
  ['no-writes'] = true, ['allow-oom'] = true, ['allow-stale'] = true, ['no-cluster'] = true, ['allow-cross-slot-keys'] = true,
}

local function compileWithShebang(source)
  local engine, options = string.match(source, '^#!(%S*)([^\n]*)')
  if not engine then return compile(source) end
  if engine ~= 'lua' then return nil, 'Unexpected engine in script shebang: ' .. engine end
  for option in string.gmatch(options, '%S+') do
    if not string.find(option, '^flags=') then return nil, 'Unknown lua shebang option: ' .. option end
    for flag in string.gmatch(option, '[^,]+', #'flags=' + 1) do
      if not flags[flag] then return nil, 'Unexpected flag in script shebang: ' .. flag end
    end
  end
  return compile('--' .. source)
end

-- LuaInterpreter limits this cache: it does not reuse a state that has grown large.
local compiled = {}

local function run(source, keys, arguments, seed)
  local script, problem = compiled[source], nil
  if not script then script, problem = compileWithShebang(source) end
  if not script then return { err = 'ERR Error compiling script (new function): ' .. problem } end
  compiled[source] = script
  if not seed then return true end
  math.randomseed(seed | 0)
  resetJson()
  globals.KEYS, globals.ARGV, protocol = keys, arguments, 2
  local isOk, result = pcall(script, globals._G, joint)
  globals.KEYS, globals.ARGV = false, false
  forgetOperand()
  if isOk then return result end
  local message = errorIn(result) or 'ERR ' .. ((type(result) == 'string' or type(result) == 'number') and text(result) or 'unknown error')
  return { err = string.gsub(message, '^ERR library:%d+:', 'ERR user_script:') .. ' script: ' .. redis.sha1hex(source) }
end

local function serve(...) return serve(yield(run(...), NEXT_SCRIPT)) end

-- LuaBudget replaces this hook, and puts it back to end a script that cannot yield.
local thread = coroutine.create(serve)
debug.sethook(thread, error, '', 1)
return thread
