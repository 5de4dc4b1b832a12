-- A Wireshark and tshark dissector for eraft's frames, with fields for display filters:
--
--   tshark -X lua_script:scripts/wireshark/eraft.lua -r RUN_DIR/capture/packets-1.pcap -Y 'eraft.term == 3'
--
-- or put the file into Wireshark's folder for personal Lua plugins. Frames are found on any port; connections with
-- certificates are encrypted and show nothing. The format is that of docs/reference/library/wire.md.

local eraft = Proto("eraft", "eraft")

local HEADER_SIZE = 8
local FORMAT = 1
local LARGEST_BODY = 32 * 1024 * 1024
local NOBODY = 0xFFFFFFFF

-- The fields that filters know, as eraft.<name>.
local f = {
  size = ProtoField.uint32("eraft.size", "Size of the body"),
  kind = ProtoField.string("eraft.kind", "Kind"),
  format = ProtoField.uint8("eraft.format", "Format"),
  group = ProtoField.uint16("eraft.group", "Group"),
  from = ProtoField.uint32("eraft.from", "From node"),
  to = ProtoField.uint32("eraft.to", "To node"),
  via = ProtoField.uint32("eraft.via", "By the hands of secretary"),
  term = ProtoField.uint64("eraft.term", "Term"),
  round = ProtoField.uint64("eraft.round", "Round"),
  commit = ProtoField.uint64("eraft.commit", "Commit index"),
  previous_index = ProtoField.uint64("eraft.previous.index", "Previous index"),
  previous_term = ProtoField.uint64("eraft.previous.term", "Previous term"),
  last_index = ProtoField.uint64("eraft.last.index", "Last index"),
  last_term = ProtoField.uint64("eraft.last.term", "Last term"),
  hint_index = ProtoField.uint64("eraft.hint.index", "Hint index"),
  hint_term = ProtoField.uint64("eraft.hint.term", "Hint term"),
  match = ProtoField.uint64("eraft.match", "Match index"),
  granted = ProtoField.bool("eraft.granted", "Granted"),
  transfer = ProtoField.bool("eraft.transfer", "Transfer of leadership"),
  entries = ProtoField.uint32("eraft.entries", "Entries"),
  entries_size = ProtoField.uint32("eraft.entries.size", "Size of the entries"),
  first = ProtoField.uint64("eraft.first", "First index carried"),
  last = ProtoField.uint64("eraft.last", "Last index carried"),
  offset = ProtoField.uint64("eraft.offset", "Offset in the snapshot"),
  final = ProtoField.bool("eraft.final", "Last chunk"),
  installed = ProtoField.bool("eraft.installed", "Installed"),
  storage = ProtoField.uint8(
    "eraft.storage", "Storage", base.DEC, { [0] = "sound", [1] = "nearly full", [2] = "stands still" }),
  read = ProtoField.uint64("eraft.read", "Read"),
  requested = ProtoField.int64("eraft.lease.requested", "Time of the request on the holder's clock, in ns"),
  span = ProtoField.int64("eraft.lease.span", "Span in ns"),
  keys = ProtoField.uint32("eraft.lease.keys", "Keys"),
  everything = ProtoField.bool("eraft.lease.everything", "All keys"),
  answered = ProtoField.bool("eraft.answered", "Has an index"),
  index = ProtoField.uint64("eraft.index", "Index"),
  incarnation = ProtoField.uint64("eraft.incarnation", "Incarnation"),
  assignment = ProtoField.uint32("eraft.assignment", "Assignment"),
  targets = ProtoField.uint32("eraft.targets", "Targets"),
  target = ProtoField.uint32("eraft.target", "Target"),
  next = ProtoField.uint64("eraft.next", "Next index"),
  responses = ProtoField.uint32("eraft.responses", "Responses"),
  locality = ProtoField.uint16("eraft.locality", "Locality"),
  capacity = ProtoField.uint16("eraft.capacity", "Capacity"),
  retiring = ProtoField.bool("eraft.retiring", "Retiring"),
  feeds = ProtoField.bool("eraft.feeds", "Feeds observers"),
  leader = ProtoField.uint32("eraft.leader", "Leader"),
  stream = ProtoField.uint64("eraft.stream", "Stream"),
  want = ProtoField.uint8("eraft.want", "Want", base.DEC, { [1] = "entries", [2] = "snapshot" }),
  window = ProtoField.uint32("eraft.window", "Window"),
  cluster = ProtoField.bytes("eraft.cluster", "Cluster"),
  version = ProtoField.uint16("eraft.version", "Version"),
  receiver = ProtoField.uint32("eraft.receiver", "Node to be reached"),
  groups = ProtoField.uint16("eraft.groups", "Groups"),
  sender = ProtoField.uint8(
    "eraft.sender", "Sender", base.DEC, { [1] = "node", [2] = "client", [3] = "administrator" }),
  node = ProtoField.uint32("eraft.node", "Node"),
  role = ProtoField.uint8(
    "eraft.role", "Role", base.DEC, { [1] = "voter", [2] = "learner", [3] = "secretary", [4] = "observer" }),
  site = ProtoField.string("eraft.site", "Site"),
  answer = ProtoField.uint8("eraft.answer", "Answer", base.DEC, {
    [0] = "accepted", [1] = "other version", [2] = "other cluster", [3] = "other node", [4] = "own identity",
    [5] = "stale incarnation", [6] = "unknown sender", [7] = "too many connections", [8] = "stopping",
  }),
  clock = ProtoField.int64("eraft.clock", "Clock"),
  client = ProtoField.uint64("eraft.client", "Client"),
  sequence = ProtoField.uint64("eraft.sequence", "Sequence number"),
  consistency = ProtoField.uint8(
    "eraft.consistency", "Consistency", base.DEC, { [1] = "linearizable", [2] = "bounded", [3] = "local" }),
  operation = ProtoField.uint8("eraft.operation", "Operation", base.DEC, {
    [1] = "get", [2] = "put", [3] = "delete", [4] = "compare and swap", [5] = "increment", [6] = "append",
    [7] = "exchange", [8] = "length", [9] = "get many", [10] = "count present", [11] = "put many", [12] = "delete many",
  }),
  key = ProtoField.string("eraft.key", "Key"),
  responder = ProtoField.uint8("eraft.responder", "Answered by", base.DEC, {
    [1] = "follower", [2] = "pre-candidate", [3] = "candidate", [4] = "leader", [5] = "secretary", [6] = "observer",
  }, 0xF0),
  queueing = ProtoField.uint8("eraft.queueing", "Queueing delay, encoded"),
  outcome = ProtoField.uint8("eraft.outcome", "Outcome", base.DEC, {
    [1] = "done", [2] = "redirect", [3] = "moved", [4] = "busy", [5] = "session expired", [6] = "sharded",
    [7] = "unknown", [8] = "overloaded",
  }, 0x0F),
  number = ProtoField.uint64("eraft.number", "Number"),
}

eraft.fields = {}
for _, field in pairs(f) do table.insert(eraft.fields, field) end

local damaged = ProtoExpert.new(
  "eraft.damaged", "The body ends before its fields", expert.group.MALFORMED, expert.severity.ERROR)
eraft.experts = { damaged }

-- A cursor that reads the fields of a body in order. Reading past the end raises an error of
-- Wireshark's own, which the frame's dissection catches.
local Cursor = {}
Cursor.__index = Cursor

function Cursor:take(size)
  local range = self.body(self.at, size)
  self.at = self.at + size
  return range
end

function Cursor:add(field, size)
  local range = self:take(size)
  self.tree:add_le(field, range)
  return range
end

function Cursor:u8(field) return self:add(field, 1):uint() end
function Cursor:u16(field) return self:add(field, 2):le_uint() end
function Cursor:u32(field) return self:add(field, 4):le_uint() end
function Cursor:u64(field) return self:add(field, 8):le_uint64() end

-- An optional node ID, shown only if present.
function Cursor:node(field)
  local range = self:take(4)
  if range:le_uint() ~= NOBODY then self.tree:add_le(field, range) end
end

function Cursor:text(field)
  local size = self:take(4):le_uint()
  if size > 0 then self.tree:add(field, self:take(size)) end
end

function Cursor:introduction()
  self:u32(f.node)
  self:u64(f.incarnation)
  self:u8(f.role)
  self:u16(f.locality)
  self:text(f.site)
end

-- The entries section: count, size, and the indexes that follow `previous`.
function Cursor:entries(previous)
  local range = self:take(4)
  local count = range:le_uint()
  self.tree:add_le(f.entries, range)
  self:u32(f.entries_size)
  if count == 0 then return end
  local first, last = previous + 1, previous + count
  self.tree:add(f.first, range, first):set_generated()
  self.tree:add(f.last, range, last):set_generated()
  self:note("entries " .. tostring(first) .. "-" .. tostring(last))
end

function Cursor:note(text) table.insert(self.notes, text) end

function Cursor:term() self:note("term " .. tostring(self:u64(f.term))) end
function Cursor:round() self:note("round " .. tostring(self:u64(f.round))) end
function Cursor:commit() self:note("commit " .. tostring(self:u64(f.commit))) end
function Cursor:position(index, term)
  local value = self:u64(index)
  self:u64(term)
  return value
end

local function vote_request(c)
  c:term()
  c:position(f.last_index, f.last_term)
end

local function vote_response(c)
  c:term()
  c:position(f.last_index, f.last_term)
  c:note(c:u8(f.granted) == 1 and "granted" or "refused")
end

local function append(c)
  c:term()
  c:round()
  local previous = c:position(f.previous_index, f.previous_term)
  c:commit()
  return previous
end

local function accepted(c)
  c:term()
  c:round()
  c:note("match " .. tostring(c:u64(f.match)))
end

local function rejected(c)
  c:term()
  c:round()
  c:u64(f.previous_index)
  c:position(f.hint_index, f.hint_term)
end

-- A lease message with a term, an incarnation and these further fields of eight bytes.
local function lease(...)
  local fields = { ... }
  return function(c)
    c:term()
    c:u64(f.incarnation)
    for _, field in ipairs(fields) do c:u64(field) end
  end
end

-- The kinds of frame: name, whether the body begins with sender and receiver, and what reads the fields.
local kinds = {
  [0x01] = { "hello", false, function(c)
    c:take(10)
    c:u16(f.version)
    c:add(f.cluster, 16)
    c:node(f.receiver)
    c:u16(f.groups)
    if c:u8(f.sender) == 1 then c:introduction() end
  end },
  [0x02] = { "hello-reply", false, function(c)
    local answer = c:u8(f.answer)
    if answer == 0 then
      c:u16(f.groups)
      c:introduction()
    elseif answer == 1 then
      c:take(2)
      c:u16(f.version)
    elseif answer == 2 then
      c:add(f.cluster, 16)
    elseif answer == 3 or answer == 4 then
      c:u32(f.node)
    elseif answer == 5 then
      c:u64(f.incarnation)
    end
  end },
  [0x03] = { "ping", false, function(c) c:u64(f.clock) end },
  [0x04] = { "pong", false, function(c)
    c:u64(f.clock)
    c:u64(f.clock)
  end },
  [0x05] = { "rest", false, function(c)
    c:u64(f.term)
    c:u64(f.index)
  end },
  [0x10] = { "client-request", false, function(c)
    c:u64(f.client)
    c:u64(f.sequence)
    c:u8(f.consistency)
    local operation = c:u8(f.operation)
    -- Operations on several keys have a list of them.
    if operation <= 8 then c:text(f.key) end
  end },
  [0x11] = { "shard-request", false, function(c)
    c:u64(f.client)
    c:u64(f.sequence)
  end },
  [0x12] = { "client-reply", false, function(c)
    c:u64(f.client)
    c:u64(f.sequence)
    c:u8(f.queueing)
    local both = c:add(f.responder, 1)
    c.tree:add(f.outcome, both)
  end },
  [0x18] = { "admin-request", false, function(c) c:u64(f.number) end },
  [0x19] = { "admin-reply", false, function(c) c:u64(f.number) end },
  [0x20] = { "pre-vote-request", true, vote_request },
  [0x21] = { "pre-vote-response", true, vote_response },
  [0x22] = { "vote-request", true, function(c)
    vote_request(c)
    c:u8(f.transfer)
  end },
  [0x23] = { "vote-response", true, vote_response },
  [0x24] = { "append-entries", true, function(c) c:entries(append(c)) end },
  [0x25] = { "append-accepted", true, accepted },
  [0x26] = { "append-rejected", true, rejected },
  [0x27] = { "heartbeat", true, function(c)
    c:term()
    c:round()
    c:commit()
  end },
  [0x28] = { "heartbeat-response", true, function(c)
    c:term()
    c:round()
    c:u8(f.storage)
  end },
  [0x29] = { "install-snapshot", true, function(c)
    c:term()
    c:round()
    c:u64(f.offset)
    c:u8(f.final)
    c:position(f.last_index, f.last_term)
  end },
  [0x2A] = { "snapshot-received", true, function(c)
    c:term()
    c:round()
    c:u64(f.last_index)
    c:take(1)
    if c:u8(f.installed) == 0 then c:u64(f.offset) end
  end },
  [0x2B] = { "timeout-now", true, vote_request },
  [0x2C] = { "read-index-request", true, function(c)
    c:term()
    c:u64(f.read)
  end },
  [0x2D] = { "read-index-response", true, function(c)
    c:term()
    c:u64(f.read)
    if c:u8(f.answered) == 1 then c:u64(f.index) end
  end },
  [0x2E] = { "relay-append", true, function(c)
    if c:take(1):uint() == 1 then c:u64(f.incarnation) end
    c:u32(f.assignment)
    c:node(f.leader)
    for _ = 1, c:u32(f.targets) do
      c:u32(f.target)
      c:u64(f.next)
      c:take(2)
    end
    c:entries(append(c))
  end },
  [0x2F] = { "relay-notice", true, function(c)
    c:term()
    c:u64(f.incarnation)
    if c:take(1):uint() == 0 then c:node(f.node) end
  end },
  [0x30] = { "carried-responses", true, function(c)
    for _ = 1, c:u32(f.responses) do
      local read = c:take(1):uint() == 0x25 and accepted or rejected
      c:u32(f.from)
      c:u32(f.to)
      c:node(f.via)
      read(c)
    end
  end },
  [0x31] = { "enlistment", true, function(c)
    c:u64(f.incarnation)
    c:u16(f.locality)
    c:u16(f.capacity)
    c:u8(f.retiring)
    if c:u8(f.feeds) == 1 then
      c:term()
      c:u64(f.last_index)
      c:commit()
    end
  end },
  [0x32] = { "enlistment-answer", true, function(c)
    c:term()
    c:node(f.leader)
  end },
  [0x33] = { "feed-request", true, function(c)
    c:u64(f.stream)
    if c:u8(f.want) == 1 then
      c:position(f.previous_index, f.previous_term)
      c:u32(f.window)
    else
      c:u64(f.last_index)
      c:u64(f.offset)
    end
  end },
  [0x34] = { "feed-entries", true, function(c)
    c:u64(f.stream)
    c:term()
    local previous = c:position(f.previous_index, f.previous_term)
    c:node(f.leader)
    c:take(7)
    c:entries(previous)
  end },
  [0x35] = { "feed-snapshot", true, function(c)
    c:u64(f.stream)
    c:u64(f.offset)
    c:u8(f.final)
    c:position(f.last_index, f.last_term)
  end },
  [0x36] = { "feed-refusal", true, function(c) c:u64(f.stream) end },
  [0x37] = { "quorum-read-request", true, function(c) c:u64(f.read) end },
  [0x38] = { "quorum-read-response", true, function(c)
    c:u64(f.read)
    c:term()
    c:u64(f.last_index)
  end },
  [0x39] = { "lease-request", true, lease(f.requested) },
  [0x3A] = { "lease-grant", true, lease(f.requested, f.span, f.index) },
  [0x3B] = { "lease-release", true, lease(f.requested) },
  [0x3C] = { "lease-recall", true, function(c) c:term() end },
  [0x3D] = { "invalidation", true, function(c)
    c:term()
    c:u64(f.previous_index)
    c:u64(f.last_index)
    c:u8(f.everything)
    c:u32(f.keys)
  end },
  [0x3E] = { "invalidation-ack", true, lease(f.index) },
  [0x3F] = { "relay-offer", true, function(c) c:u8(f.retiring) end },
  [0x40] = { "feed-cancel", true, function(c) c:u64(f.stream) end },
  [0x41] = { "feed-keep-alive", true, function(c)
    c:u64(f.stream)
    c:term()
    c:node(f.leader)
  end },
  [0x42] = { "delegate-busy", true, function(c) c:term() end },
  [0x43] = { "leader-query", true, function() end },
  [0x44] = { "leader-reply", true, function(c)
    c:term()
    c:node(f.leader)
  end },
  [0x45] = { "transfer-probe", true, function(c)
    c:term()
    c:round()
  end },
}

local function read_body(cursor, kind)
  if kind[2] then
    cursor:u32(f.from)
    cursor:u32(f.to)
    cursor:node(f.via)
  end
  kind[3](cursor)
end

-- One whole frame.
local function dissect_frame(buffer, pinfo, root)
  local code = buffer(4, 1):uint()
  local kind = kinds[code]
  local name = kind and kind[1] or string.format("kind 0x%02X", code)
  local tree = root:add(eraft, buffer(), "eraft " .. name)
  tree:add_le(f.size, buffer(0, 4))
  tree:add(f.kind, buffer(4, 1), name)
  tree:add(f.format, buffer(5, 1))
  tree:add_le(f.group, buffer(6, 2))
  local notes = {}
  if kind and buffer:len() > HEADER_SIZE then
    local cursor = setmetatable({ body = buffer(HEADER_SIZE):tvb(), at = 0, tree = tree, notes = notes }, Cursor)
    if not pcall(read_body, cursor, kind) then tree:add_proto_expert_info(damaged) end
  end
  pinfo.cols.protocol = "eraft"
  pinfo.cols.info:append(" " .. name .. (#notes > 0 and " (" .. table.concat(notes, ", ") .. ")" or ""))
  pinfo.cols.info:fence()
  return buffer:len()
end

local function frame_length(buffer, _, offset) return HEADER_SIZE + buffer(offset, 4):le_uint() end

-- Whether a frame begins here.
local function is_frame(buffer)
  return buffer:len() >= HEADER_SIZE and buffer(5, 1):uint() == FORMAT and kinds[buffer(4, 1):uint()] ~= nil
    and buffer(0, 4):le_uint() <= LARGEST_BODY
end

function eraft.dissector(buffer, pinfo, tree)
  if buffer:len() ~= buffer:reported_len() then return 0 end
  pinfo.cols.info:clear()
  dissect_tcp_pdus(buffer, tree, HEADER_SIZE, frame_length, dissect_frame)
  return buffer:len()
end

eraft:register_heuristic("tcp", function(buffer, pinfo, tree)
  if not is_frame(buffer) then return false end
  -- From here on, whatever the connection carries is a part of frames.
  pinfo.conversation = eraft
  eraft.dissector(buffer, pinfo, tree)
  return true
end)

-- Some node ports are registered to other protocols, so the heuristic runs first. This lasts for as long as
-- the program runs: nothing is saved. Older versions need `-o tcp.try_heuristic_first:TRUE`.
if set_preference then set_preference("tcp.try_heuristic_first", true) end
