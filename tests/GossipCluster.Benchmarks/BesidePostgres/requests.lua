-- Makes the requests of one Row for wrk, which must run with one thread. Exits with 1 if a request fails.
local method, path, body, choices, expected, times
local started = os.time()
local sent = 0

local function fail(reason)
    print(reason)
    os.exit(1)
end

local function occurrences(text)
    local count = 0
    local at = text:find(expected, 1, true)
    while at do
        count = count + 1
        at = text:find(expected, at + 1, true)
    end
    return count
end

function init(args)
    method, path, body = args[1], args[2], args[3]
    choices, expected, times = tonumber(args[4]), args[5], tonumber(args[6])
    math.randomseed(started)
    if body ~= "" then wrk.headers["Content-Type"] = "application/json" end
end

function request()
    sent = sent + 1
    local values = { choice = math.random(choices) - 1, fresh = string.format("%d%07d", started, sent) }
    local target = path:gsub(":(%l+)", values)
    local content = body ~= "" and body:gsub(":(%l+)", values) or nil
    return wrk.format(method, target, nil, content)
end

function response(status, _, text)
    if status < 200 or status > 299 then fail(status .. " " .. text) end
    if times > 0 and occurrences(text) ~= times then fail("Expected " .. times .. " times " .. expected .. " in " .. text) end
end

function done(summary)
    local errors = summary.errors
    if errors.connect + errors.read + errors.write + errors.timeout > 0 then fail("A connection failed.") end
    print("Requests: " .. summary.requests)
end
