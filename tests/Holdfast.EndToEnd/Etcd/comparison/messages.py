"""The part of etcd's protocol that the comparison uses. It is independent of Holdfast's .proto file, so it also checks that file."""

TIMEOUT_SECONDS = 15

# Each field is name:number:type. * marks a repeated field, and ! a member of a oneof, which is sent even if it is zero.
# The type rev is a revision.
SCHEMA = {
    name: [tuple(field.split(":")) for field in fields.split()]
    for name, fields in {
        "Empty": "",
        "Header": "revision:3:rev",
        "Kv": "key:1:bytes create_revision:2:rev mod_revision:3:rev version:4:int value:5:bytes lease:6:int",
        "Event": "type:1:EventType kv:2:Kv prev_kv:3:Kv",
        "Range": "key:1:bytes range_end:2:bytes limit:3:int revision:4:rev sort_order:5:Order sort_target:6:SortBy"
        " serializable:7:bool keys_only:8:bool count_only:9:bool min_mod_revision:10:rev"
        " max_mod_revision:11:rev min_create_revision:12:rev max_create_revision:13:rev",
        "RangeReply": "header:1:Header kvs:2:*Kv more:3:bool count:4:int",
        "Put": "key:1:bytes value:2:bytes lease:3:int prev_kv:4:bool ignore_value:5:bool ignore_lease:6:bool",
        "PutReply": "header:1:Header prev_kv:2:Kv",
        "Delete": "key:1:bytes range_end:2:bytes prev_kv:3:bool",
        "DeleteReply": "header:1:Header deleted:2:int prev_kvs:3:*Kv",
        "Compare": "result:1:Result target:2:Target key:3:bytes version:4:!int create_revision:5:!rev mod_revision:6:!rev"
        " value:7:!bytes lease:8:!int range_end:64:bytes",
        "Op": "request_range:1:Range request_put:2:Put request_delete_range:3:Delete request_txn:4:Txn",
        "OpReply": "response_range:1:RangeReply response_put:2:PutReply response_delete_range:3:DeleteReply response_txn:4:TxnReply",
        "Txn": "compare:1:*Compare success:2:*Op failure:3:*Op",
        "TxnReply": "header:1:Header succeeded:2:bool responses:3:*OpReply",
        "Compact": "revision:1:rev physical:2:bool",
        "HeaderReply": "header:1:Header",
        "Grant": "TTL:1:int ID:2:int",
        "Lease": "header:1:Header ID:2:int TTL:3:int",
        "Id": "ID:1:int",
        "TtlRequest": "ID:1:int keys:2:bool",
        "Ttl": "header:1:Header ID:2:int TTL:3:int grantedTTL:4:int keys:5:*bytes",
        "Leases": "header:1:Header leases:2:*Id",
        "Create": "key:1:bytes range_end:2:bytes start_revision:3:rev filters:5:*Filter prev_kv:6:bool watch_id:7:int",
        "Watch": "create_request:1:Create progress_request:3:Empty",
        "WatchReply": "header:1:Header watch_id:2:int created:3:bool canceled:4:bool compact_revision:5:rev"
        " cancel_reason:6:text events:11:*Event",
    }.items()
}
ENUMS = {
    name: words.split()
    for name, words in {
        "EventType": "PUT DELETE",
        "Order": "NONE ASCEND DESCEND",
        "SortBy": "KEY VERSION CREATE MOD VALUE",
        "Result": "EQUAL GREATER LESS NOT_EQUAL",
        "Target": "VERSION CREATE MOD VALUE LEASE",
        "Filter": "NOPUT NODELETE",
    }.items()
}
CALLS = {
    "range": ("kv/range", "KV/Range", "Range", "RangeReply"),
    "put": ("kv/put", "KV/Put", "Put", "PutReply"),
    "delete": ("kv/deleterange", "KV/DeleteRange", "Delete", "DeleteReply"),
    "txn": ("kv/txn", "KV/Txn", "Txn", "TxnReply"),
    "compact": ("kv/compaction", "KV/Compact", "Compact", "HeaderReply"),
    "grant": ("lease/grant", "Lease/LeaseGrant", "Grant", "Lease"),
    "revoke": ("lease/revoke", "Lease/LeaseRevoke", "Id", "HeaderReply"),
    "ttl": ("lease/timetolive", "Lease/LeaseTimeToLive", "TtlRequest", "Ttl"),
    "leases": ("lease/leases", "Lease/LeaseLeases", "Empty", "Leases"),
    "keepalive": ("lease/keepalive", "Lease/LeaseKeepAlive", "Id", "Lease"),
    "watch": ("watch", "Watch/Watch", "Watch", "WatchReply"),
}
EVERYTHING = {"key": b"\0", "range_end": b"\0"}


class Mismatch(Exception):
    pass


def convert(kind, message, scalar, drop_zeros=False):
    """A copy of the fields that the schema knows, with each scalar put through a function."""
    result = {}
    for name, _, declared in SCHEMA[kind]:
        if message.get(name) is None:
            continue
        field_type = declared.lstrip("*!")
        items = message[name] if declared[0] == "*" else [message[name]]
        values = [convert(field_type, item, scalar, drop_zeros) if field_type in SCHEMA else scalar(field_type, item) for item in items]
        value = values if declared[0] == "*" else values[0]
        is_zero = value == [] or (field_type in ENUMS and value == ENUMS[field_type][0]) or (field_type not in SCHEMA and not value)
        if not (drop_zeros and is_zero):
            result[name] = value
    return result
