-- For wrk: posts so many JSON lines of 1 KB as the argument says. The last line of the output has responses, failures and microseconds.
function init(args)
  local lines = tonumber(args[1])
  wrk.method = "POST"
  wrk.headers["Content-Type"] = lines == 1 and "application/json" or "application/x-ndjson"
  wrk.body = ('{"text":"' .. ("x"):rep(1012) .. '"}\n'):rep(lines)
end

function done(summary)
  local errors = summary.errors
  print(("%d %d %d"):format(summary.requests, errors.connect + errors.read + errors.write + errors.status, summary.duration))
end
