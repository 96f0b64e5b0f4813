-- The table `redis`. A command is a yield to LuaInterpreter, with the version of the protocol for its reply.
local yield, type, select, format = coroutine.yield, type, select, string.format
local redis = {
  LOG_DEBUG = 0.0, LOG_VERBOSE = 1.0, LOG_NOTICE = 2.0, LOG_WARNING = 3.0,
  REPL_NONE = 0.0, REPL_AOF = 1.0, REPL_SLAVE = 2.0, REPL_REPLICA = 2.0, REPL_ALL = 3.0,
  REDIS_VERSION = '7.0.0', REDIS_VERSION_NUM = 0x070000p0,
}
library.redis, library.server = redis, redis
protocol = 2

local function failure(message) return { err = 'ERR ' .. message } end
local function raise(message) error(failure(message)) end
local function isOneString(...) return select('#', ...) == 1 and type((...)) == 'string' end

function errorIn(value) return type(value) == 'table' and type(rawget(value, 'err')) == 'string' and value.err end

-- Formatting an integer is several times faster than formatting a float. Zero has a sign, so it stays a float.
local function wordOf(n) return format(n >= 1 and n < 2 ^ 53 and n % 1 == 0 and '%d' or '%.17g', n) end

function redis.pcall(...)
  local words, count = { ... }, select('#', ...)
  if count == 0 then return failure('Please specify at least one argument for this redis lib call') end
  for i = 1, count do
    local kind = type(words[i])
    if kind == 'number' then words[i] = wordOf(words[i])
    elseif kind ~= 'string' then return failure('Lua redis lib command arguments must be strings or integers') end
  end
  return (yield(words, protocol))
end

function redis.call(...)
  local reply = redis.pcall(...)
  return errorIn(reply) and error(reply) or reply
end

local function trimLineBreaks(s)
  spend(4 * #s)
  return string.match(s, '^.*[^\r\n]', string.find(s, '[^\r\n]') or #s + 1) or ''
end

function redis.error_reply(...)
  if not isOneString(...) then return failure('wrong number or type of arguments') end
  local message = string.match(beforeZero((...)), '^%-?(.*)')
  local space = string.find(message, ' ', 1, true)
  return { err = (space and string.sub(message, 1, space) or 'ERR ') .. trimLineBreaks(string.sub(message, (space or 0) + 1)) }
end

function redis.status_reply(...) return isOneString(...) and { ok = (...) } or failure('wrong number or type of arguments') end

function redis.sha1hex(...)
  if select('#', ...) ~= 1 then raise('wrong number of arguments') end
  spend(0)
  return host.sha1(asText((...)) or '')
end

local function onlyInteger(name, ...)
  if select('#', ...) ~= 1 then raise('redis.' .. name .. '() requires one argument.') end
  return long(asNumber((...)) or 0)
end

function redis.setresp(...)
  local version = onlyInteger('setresp', ...)
  if version ~= 2 and version ~= 3 then raise('RESP version must be 2 or 3.') end
  protocol = version
end

function redis.set_repl(...)
  local mode = onlyInteger('set_repl', ...)
  if mode & ~3 ~= 0 then raise('Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.') end
  if mode ~= redis.REPL_ALL then unsupported('redis.set_repl: all effects of a script are replicated') end
end

-- Clients may not write to the log of a node.
function redis.log(...)
  if select('#', ...) < 2 then raise('redis.log() requires two arguments or more.') end
  local level = long(asNumber((...)) or raise('First argument must be a number (log level).'))
  if level < redis.LOG_DEBUG or level > redis.LOG_WARNING then raise('Invalid debug level.') end
end

function redis.replicate_commands() return true end
function redis.breakpoint() return false end
function redis.debug() end
function redis.acl_check_cmd() unsupported('redis.acl_check_cmd') end
