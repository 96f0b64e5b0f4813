-- The protection of everything that scripts share, and the coroutine that LuaInterpreter resumes.
local RESULT_IN = { [2] = 4, [3] = 5 }
local NAME = '@user_script'

local function refuse() fail('Attempt to modify a readonly table') end

local function readOnly(content, shownMetatable)
  local proxy = setmetatable({}, { __index = content, __newindex = refuse, __metatable = shownMetatable or false })
  contentOf[proxy] = content
  return proxy
end

local function missingGlobal(_, name) fail("Script attempted to access nonexistent global variable '" .. text(name) .. "'") end

local globals = setmetatable({}, { __index = missingGlobal })
for name, value in pairs(library) do globals[name] = type(value) == 'table' and readOnly(value) or value end
library._G = readOnly(globals, readOnly { __index = missingGlobal })
globals._G = library._G

local ofStrings = getmetatable('')
ofStrings.__index = library.string
ofStrings.__metatable = readOnly { __index = globals.string }

local flags = {
  ['no-writes'] = true, ['allow-oom'] = true, ['allow-stale'] = true, ['no-cluster'] = true, ['allow-cross-slot-keys'] = true,
}

local function compileWithShebang(source)
  local engine, options = string.match(source, '^#!(%S*)([^\n]*)')
  if not engine then return compile(source, NAME) end
  if engine ~= 'lua' then return nil, 'Unexpected engine in script shebang: ' .. engine end
  for option in string.gmatch(options, '%S+') do
    if not string.find(option, '^flags=') then return nil, 'Unknown lua shebang option: ' .. option end
    for flag in string.gmatch(option, '[^,]+', #'flags=' + 1) do
      if not flags[flag] then return nil, 'Unexpected flag in script shebang: ' .. flag end
    end
  end
  return compile('--' .. source, NAME)
end

-- By the hash of the source. LuaInterpreter limits these caches: it does not reuse a state that has grown large.
local sources, compiled = {}, {}

local function describe(problem)
  if type(problem) == 'table' then return errorIn(problem) or 'ERR unknown error' end
  return 'ERR ' .. string.gsub(library.tostring(problem), '^library:%d+:', 'user_script:')
end

local function run(hash, newSource, keys, arguments, seed)
  protocol = 2
  if newSource then sources[hash], compiled[hash] = newSource, nil end
  local source = sources[hash]
  local script, problem = compiled[hash], nil
  if not script then script, problem = compileWithShebang(source) end
  if not script then return { err = 'ERR Error compiling script (new function): ' .. problem } end
  compiled[hash] = script
  if not seed then return true end

  library.math.randomseed(seed)
  resetJson()
  globals.KEYS, globals.ARGV = keys, arguments
  local isOk, result = pcall(script)
  globals.KEYS, globals.ARGV = false, false
  if isOk then return result end
  return { err = describe(result) .. ' script: ' .. host.sha1(source) }
end

local function serve(...)
  local result = run(...)
  return serve(coroutine.yield(result, RESULT_IN[protocol]))
end

scriptThread = coroutine.create(serve)
return scriptThread
