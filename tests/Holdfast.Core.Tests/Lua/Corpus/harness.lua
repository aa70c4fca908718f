-- Runs the script in ARGV[1] and shows all it returns on one line, the same way in Redis and here.
local show
local function text(s)
  return '"' .. string.gsub(s, '[%c\\"\128-\255]', function(c) return string.format('\\%03d', string.byte(c)) end) .. '"'
end
function show(v, depth)
  if type(v) == 'string' then return text(v) end
  if type(v) == 'number' then return string.format('%.17g', v) end
  if type(v) ~= 'table' then return v == nil and 'nil' or type(v) == 'boolean' and tostring(v) or '<' .. type(v) .. '>' end
  if depth > 5 then return '{...}' end
  local parts = {}
  for k, x in next, v do parts[#parts + 1] = '[' .. show(k, depth + 1) .. ']=' .. show(x, depth + 1) end
  return '{' .. table.concat(parts, ',') .. '}'
end
local function all(ok, ...)
  local parts = {}
  for i = 1, select('#', ...) do parts[i] = show((select(i, ...)), 0) end
  return (ok and 'ok ' or 'error ') .. table.concat(parts, ' ')
end
local f, e = loadstring(ARGV[1], '@user_script')
if not f then return 'syntax ' .. text(e) end
return all(pcall(f))
