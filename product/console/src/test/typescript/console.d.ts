// The types that the console's scripts share, and the JSON that the broker sends them.

type Content = Node | string | number | false | null | undefined | Content[];
type Attributes = Record<string, string | number | boolean | null | undefined | ((event: Event) => unknown)>;
type Values = Record<string, string>;
type Operation = 'READ' | 'WRITE' | 'CREATE' | 'DELETE' | 'ALTER' | 'DESCRIBE' | 'DESCRIBE_CONFIGS' | 'ALTER_CONFIGS';

interface Page {
  place: HTMLElement;
  /** The topic, group, subject or broker in the address. */
  name: string;
  query: URLSearchParams;
  /** Aborted when the user leaves the page. */
  signal: AbortSignal;
}

/** Makes a table sortable. */
interface Order {
  /** The parameter of the address that keeps the user's choice. */
  name: string;
  /** The column by which it is sorted at first, after a minus if descending. Without one, the rows keep their order. */
  initial?: string;
  /** If the broker sorts: its names of the columns by which it can. */
  byBroker?: Values;
}

/** Data from which a form starts. The form sends the token back, and the broker refuses its change if the data is another one by then. */
interface Based { basis: string }
interface Rows<Row> { total: number; rows: Row[]; missingBrokers?: number[] }
interface Problem {
  level: string; title: string; action: string; check?: string;
  record?: { topic: string; partition: number; offset: number }; about?: { kind: string; name: string }[];
}
interface Lag { lag: number; behindMs: number; uncommitted: number; incomplete: boolean }
interface FlowLoad extends Lag { recordsPerSecond: number; bytesPerSecond: number }
interface FlowNode {
  id: string; kind: 'PRODUCER' | 'TOPIC' | 'QUERY' | 'ICEBERG' | 'CONNECTOR' | 'GROUP'; name: string; detail: string; state: string; failing: boolean; load: FlowLoad;
}
interface FlowBox { node: FlowNode; count: number; chosen: boolean; undrawn: number }
interface FlowEdge { from: string; to: string; action: 'WRITES' | 'READS' | 'DEAD_LETTERS'; load: FlowLoad }
interface BrokerTraffic {
  broker: number; monotonicMs: number; connections: number; receivedBytes: number; sentBytes: number; errors: number;
  produceBuckets: string; fetchBuckets: string;
}
interface TrafficSample { nowMs: number; rows: BrokerTraffic[] }
interface Traffic extends TrafficSample { bucketMicros: number[]; missingBrokers: number[] }
interface Topic {
  name: string; partitions: number; replicas: number; unhealthy: number; records: number | null; cleanupPolicy: string | null;
  bytes: number; bytesPerSecond: number; recordsPerSecond: number; groups: (Lag & { group: string })[];
}
interface Partition {
  partition: number; leader: number | null; replicas: number[]; inSync: number[]; start: number | null; end: number | null;
  localStart: number | null;
}
interface Tiered {
  localBytes: number; remoteBytes: number; inheritedBytes: number; uploadLagBytes: number; uploadError: string; restorePointAgeMs: number;
}
interface Setting extends Based {
  key: string; value: string | null; own: boolean; source: string; sensitive: boolean; readOnly: boolean; documentation: string | null;
  mayChange: boolean;
}
interface Group extends Lag { id: string; standalone: boolean; state: string; type: string; topics: string[] }
interface DeadLetters { topic: string; refusal: string; count: number; partitions: number; countedPartitions: number }
interface GroupPartition extends Lag {
  topic: string; partition: number; committed: number; end: number; counts: { locked: number; delivered: number; waiting: number } | null;
  waits: {
    retrying: number; delayed: number; held: number; nextDueMs: number; lastDueMs: number;
    keys: { key: string; offset: number; held: number }[];
  } | null;
}
interface Broker extends Based {
  id: number; running: boolean; fenced: boolean; controller: boolean; cordoned: boolean; maintenance: boolean; rack: string | null; addresses: string[];
  leaders: number; replicas: number; behind: number; version: string; commit: string;
}
interface Disk {
  broker: number; directory: string; online: boolean; totalBytes: number; usableBytes: number; logBytes: number;
  observedSeconds: number; fullInSeconds: number;
}
interface RackTraffic {
  topic: string; unknownProducedBytes: number; replicatedBytes: number; bucketBytes: number; fetchedBytes: number; unknownFetchedBytes: number;
}
interface Identity { principal: string; clientId: string; address: string }
interface ClientUsage extends Identity {
  bytesInPerSecond: number; bytesOutPerSecond: number; requestsPerSecond: number; bytesIn: number; bytesOut: number; throttleMs: number;
}
interface Payload {
  size: number; cut: boolean; format: string; text?: string; hex?: string;
  decoded?: string; decodedCut?: boolean; schema?: string; problem?: string;
}
interface Registration { subject: string; version: number }
interface SubjectRow { subject: string; topics: string[]; summary: { version: number; id: number; type: string; compatibility: string } | null }
interface SchemaText { type: string; text: string; problem: string | null; references: (Registration & { name: string })[] }
interface DiffLine { change: string; oldNumber: number; newNumber: number; text: string }
interface StoredRecord {
  partition: number; offset: number; timestamp: number; cells?: string[]; headersCut?: boolean;
  key: Payload | null; value: Payload | null; headers: { key: string; value: Payload | null }[];
}
interface Acl extends Based {
  principal: string; host: string; operation: string; permission: string; type: string; name: string; pattern: string; subject: string | null;
  warning: string | null;
}
interface Quota extends Based { entity: Record<string, string | null>; key: string; value: number }
interface DeletedTopic { topic: string; topicId: string; partitions: number; deletedMs: number; remainingMs: number; sizeBytes: number }
interface Plan extends Based, Rows<{ partition: string; before: number[]; after: number[]; reason: string; bytes: number }> { bytes: number; elections?: number; remaining?: string[]; staying?: number }

/** The answers to GET /api/NAME. */
interface Reads {
  session: { user: string; name: string; clusterName: string; onCluster: Operation[]; onSomeTopic: Operation[]; seesAll: boolean };
  overview: {
    clusterId: string; broker: number; brokers: number; running: number; topics: number; partitions: number;
    internalPartitions: number; history: TrafficSample[]; traffic: Traffic | null; problems: Problem[]; unchecked: Problem[];
  };
  flow: { boxes: FlowBox[]; edges: FlowEdge[]; omitted: number; truncated: boolean; missingBrokers: number[] };
  connectors: Rows<ConnectorRow> & { activeWorkers: string[] };
  tables: Rows<{
    name: string; topic: string; owner: string; group: string; location: string;
    totals: { rows: number; files: number; bytes: number; deadLetters: number; committedMs: number };
    health: { state: string; lag: number; lagMs: number; problem: string };
  }>;
  'connector-classes': { names: string[] };
  cluster: { brokers: Broker[]; directories: Disk[]; racks: RackTraffic[] };
  moves: Based & {
    planned: number; done: number; active: number; failure: string | null;
    replicas: Rows<{ topic: string; partition: number; broker: number; moving: boolean; copied: number | null; bytes: number }>;
  };
  topics: { total: number; topics: Topic[]; missingBrokers: number[] };
  topic: Topic & Based & { undeleteMs: number; tiered: Tiered | null; layout: Partition[]; missingBrokers: number[]; allowed: Operation[] };
  'topic-names': Rows<string>;
  'topic-config': Rows<Setting>;
  'group-config': Rows<Setting>;
  'broker-config': Rows<Setting>;
  writers: Rows<Identity & { records: number; bytes: number; lastWriteMs: number; recordsPerSecond: number }>;
  clients: Rows<ClientUsage>;
  throttled: Rows<ClientUsage>;
  changes: Rows<Identity & { timeMs: number; kind: string; name: string; change: string }>;
  records: Based & {
    records: StoredRecord[]; at: string; scanned: number; left: number; unavailable: number; heldBack: number; filterError: string | null;
    warning: string | null; window?: number; unreadMs?: number; complete?: boolean; columns: string[]; fields: string[];
  };
  subjects: Rows<SubjectRow> & { external: boolean };
  'topic-subjects': Rows<string>;
  subject: SchemaText & Based & Registration & {
    versions: number[]; id: number; guid: string | null; compatibility: string; against?: number; changes?: DiffLine[][];
    referencedBy: Registration[]; moreReferrers: number; topics: string[]; referringTopics: string[]; external: boolean;
  };
  schema: SchemaText & { registrations: Rows<Registration> };
  groups: { total: number; groups: Group[]; missingBrokers: number[] };
  group: Group & Based & {
    nowMs: number; history: number[][]; causes: Problem[]; unchecked: Problem[]; missingBrokers: number[];
    members: { id: string; client: string; host: string; partitions: string[] }[];
    partitions: GroupPartition[]; deadLetters: DeadLetters | null; allowed: Operation[]; readableTopics: string[];
  };
  'deleted-topics': Rows<{ deleted: DeletedTopic; mayRestore: boolean }>;
  users: Rows<Based & { name: string; mechanisms: string[]; groups: string[]; unrestricted: boolean }>;
  acls: Rows<Acl> & { enforced: boolean };
  quotas: Rows<Quota>;
  teams: Rows<{ prefix: string; key: string; limit: string; use: string; isNearlyFull: boolean }>;
  'login-options': { password: boolean; provider: string | null };
}

interface DeadLetterPlace { group: string; topic: string; partition: number; offset: number }
interface TimelineEntry {
  topic: string; partition: number; offset: number; timestamp: number; record?: StoredRecord; error?: string;
  groups: Values; deadLetters: DeadLetterPlace[]; deadLetterOf?: DeadLetterPlace;
}
/** The answer to POST /api/find. */
interface Found {
  entries: TimelineEntry[]; cursor: string; waitMs: number;
  summary: {
    topics: number; partitions: number; searchedPartitions: number; readBytes: number; matches: number; omitted: number; gaps: string[]; notes: string[];
  };
}

interface ProviderTokens { token: string; refreshToken: string; lifetimeMs: number }

/** The changes that the broker can also preview. */
type ReviewedChange = 'add-partitions' | 'configure-topic' | 'purge-topic' | 'delete-topic' | 'delete-connector' | 'configure-group'
  | 'delete-group' | 'delete-offsets' | 'configure-broker' | 'delete-user' | 'remove-acl' | 'set-quota';

type PlainChange = ReviewedChange | 'logout' | 'create-topic' | 'undelete-topic' | 'create-connector' | 'configure-connector' | 'pause-connector'
  | 'resume-connector' | 'restart-connector' | 'uncordon' | 'cancel-moves' | 'set-user' | 'add-acl' | 'register-schema';

/** The answers to POST /api/NAME. */
interface Changes extends Record<PlainChange, object> {
  login: { token: string };
  'sso-begin': { url: string; state: string; nonce: string; verifier: string };
  'sso-end': ProviderTokens;
  'sso-revoke': { revoked: boolean };
  'validate-connector': { settings: ConnectorSetting[] };
  'check-schema': { version: number | null; problems: string[] };
  produce: { partition: number; offset: number };
  'send-again': { sent: number; failure?: string; throttled?: boolean };
  'reset-offsets': Based & { partitions: { topic: string; partition: number; before: number | null; after: number; lag: number }[] };
  redrive: Based & { counts: { returned: number; skipped: number; deleted: number; remaining: number }; problems: string[] };
  rebalance: Plan;
  drain: Plan;
}

interface ConnectorSetting {
  key: string; isRequired: boolean; isImportant: boolean; isSecret: boolean; defaultValue: string; documentation: string; choices: string[]; errors: string[];
}

interface ConnectorRow extends Based {
  workers: string; runningTasks: number; lag: number;
  verdict: { state: string; problem: string; action: string };
  connector: {
    name: string; type: string; consumerGroup: string; config: Values;
    instance: { state: string }; tasks: { state: string }[];
    skipped: { records: number; deadLetters: number }; history: { failedMs: number; lastError: string };
  };
}
