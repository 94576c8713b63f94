package io.millrace.server;

import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.server.SmallHeapBroker.Port;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The requests with which {@link EveryRouteTest} loads each route and operation. A new one needs a line here, which puts the costly value where
 * the route parses most of it. In JSON, single quotes stand for double ones.
 */
final class RouteCases {
    /** The topics with one record each: control characters, and {@link CostlyBody#WIDE} and {@link CostlyBody#NAMES}. */
    static final List<String> STORED = List.of("team-escapes", "team-wide", "team-names");

    private static final int KB = 1 << 10;
    private static final int MB = 1 << 20;
    /** A little below 1/32 of the heap. */
    private static final int RECORDS_BYTES = 7_900_000;

    private static final String JSON = "Content-Type: application/json";
    private static final UnaryOperator<String> UNKNOWN_FIELD = in("{'unknown':%s}");

    final List<Case> all = new ArrayList<>();

    /**
     * @param route as its table names it
     * @param request the method and the target; for an operation its name
     * @param bytesMax the limit of the body; 0 if the route reads none
     * @param body puts a JSON value into a body
     */
    record Case(Port port, String route, String request, String headers, int bytesMax, UnaryOperator<String> body) {
        /** Whether a user without ACLs has to be refused before the body is read. */
        boolean isRefusedEarly() {
            return port != Port.KAFKA && bytesMax > MB;
        }

        @Override
        public String toString() {
            return port + " " + request;
        }
    }

    RouteCases() {
        addRegistry(); // first, because it registers costly schemas that others use
        addSending();
        addReading();
        addConsole();
        addOperations();
        for (String path : words("/metrics /health/live /health/ready /health/records")) {
            withoutBody(Port.METRICS, "GET " + path, "GET " + path, "");
        }
    }

    private void addSending() {
        String records = "POST /v1/topics/(?<topic>[^/]+)/records/?";
        String send = "POST /v1/topics/team-in/records?";
        sending(records, send + "format=raw", JSON, in("%s"));
        sending(records, send + "keyField=id", JSON, in("{'id':1,'other':%s}"));
        sending(records, send + "format=lines", JSON, value -> value.replace(',', '\n'));
        sending(records, send + "format=array", JSON, in("%s"));
        sending(records, send + "format=array", JSON + "\r\nContent-Encoding: gzip", in("[%s]"));
        sending(records, send + "format=array", JSON + "\r\nTransfer-Encoding: chunked", in("[%s]"));
        sending(records, send + "format=records", JSON, in("{'value':1,'headers':%s}"));
        sending(records, send + "schema=team-in-value", JSON, in("%s"));
        all.add(new Case(Port.API, records, send + "schema=team-large", JSON, KB, in("%s")));
        sending(records, send, "Content-Type: application/cloudevents-batch+json", in("[{'data':%s}]"));
        withoutBody(
                Port.API,
                records.replace("POST", "OPTIONS"),
                send.replace("POST", "OPTIONS") + "header=a=b&".repeat(2_500),
                "");
        sending(
                "POST /v1/logs/?",
                "POST /v1/logs?topic=team-in",
                JSON,
                in("{'resourceLogs':[{'scopeLogs':[{'logRecords':%s}]}]}"));
        String proxy = "Content-Type: application/vnd.kafka.json.v2+json";
        sending("POST /topics/(?<topic>[^/]+)/?", "POST /topics/team-in", proxy, in("{'records':[{'key':%s}]}"));
        sending(
                "POST /topics/(?<topic>[^/]+)/partitions/(?<partition>[^/]+)/?",
                "POST /topics/team-in/partitions/0",
                proxy,
                in("{'records':%s}"));
        sending(
                "POST /v3/clusters/(?<cluster>[^/]+)/topics/(?<topic>[^/]+)/records/?",
                "POST /v3/clusters/c/topics/team-in/records",
                JSON,
                in("{'value':{'type':'JSON','data':%s}}"));
    }

    private void addReading() {
        String records = "GET /v1/topics/(?<topic>[^/]+)/records/?";
        String queues = " /v1/queues/(?<group>[^/]+)/";
        for (String topic : STORED) {
            String read = "GET /v1/topics/" + topic + "/records?from=beginning";
            withoutBody(Port.API, records, read, "");
            withoutBody(Port.API, records, read + "&decode=true", "");
            withoutBody(Port.API, records, read + "&where=size(value)>0", "");
            withoutBody(Port.API, "GET /v1/find/?", "GET /v1/find?decode=true&where=size(value)>0&topic=" + topic, "");
            withoutBody(Port.API, records, read, "Accept: text/event-stream");
            withoutBody(
                    Port.API, "POST" + queues + "receive/?", "POST /v1/queues/team-jobs/receive?topic=" + topic, "");
            withoutBody(Port.CONSOLE, "GET /api/records", "GET /api/records?full=true&topic=" + topic, "");
        }
        withoutBody(Port.API, "GET" + queues + "depth/?", "GET /v1/queues/team-jobs/depth?topic=team-wide", "");
        for (String action : words("accept release reject extend")) {
            all.add(new Case(
                    Port.API,
                    "POST" + queues + action + "/?",
                    "POST /v1/queues/team-jobs/" + action,
                    JSON,
                    64 * KB,
                    in("{'receipts':%s}")));
        }
        for (String path : words(
                "config namespaces namespaces/{namespace} namespaces/{namespace}/tables namespaces/{namespace}/tables/{table}")) {
            String route = "GET /v1/iceberg/v1/" + path;
            withoutBody(
                    Port.API,
                    route.replaceAll("\\{(\\w+)}", "(?<$1>[^/]+)") + "/?",
                    route.replaceAll("\\{\\w+}", "millrace"),
                    "");
        }
        all.add(new Case(Port.API, "POST /v1/find/?", "POST /v1/find", JSON, 4_000_000, in("%s")));
        withoutBody(Port.API, "GET /v1/health/?", "GET /v1/health", "");
        withoutBody(Port.API, "GET /v1/openapi\\.json/?", "GET /v1/openapi.json", "");
    }

    private void addConsole() {
        withoutBody(Port.CONSOLE, "GET .*", "GET /", "");
        withoutBody(Port.CONSOLE, "POST .*", "POST /", JSON);
        withoutBody(Port.CONSOLE, "* /api/.*", "GET /api/session?" + "a=b&".repeat(7_000), "");
        for (String page : words("""
                connectors connector-classes flow deleted-topics tables
                login-options session overview cluster broker-config moves topics topic-names topic topic-config writers clients changes subjects
                topic-subjects subject schema groups group group-config users acls quotas teams throttled""")) {
            withoutBody(
                    Port.CONSOLE,
                    "GET /api/" + page,
                    "GET /api/" + page + "?topic=team-in&subject=team-in-value&group=team-jobs",
                    "");
        }
        for (String change : words("""
                pause-connector resume-connector restart-connector validate-connector create-connector configure-connector check-schema register-schema
                delete-connector undelete-topic
                send-again create-topic add-partitions configure-topic purge-topic delete-topic reset-offsets configure-group redrive delete-offsets
                delete-group configure-broker rebalance drain uncordon set-user delete-user add-acl remove-acl set-quota cancel-moves""")) {
            console(change, 256 * KB, UNKNOWN_FIELD);
        }
        for (String step : words("login sso-begin sso-end sso-renew sso-revoke")) {
            console(step, 16 * KB, UNKNOWN_FIELD);
        }
        console("produce", 4 * MB, in("{'topic':'team-in','value':%s}"));
        console("produce", 4 * MB, in("{'topic':'team-in','valueSubject':'team-in-value','value':%s}"));
        console("find", 4 * MB, in("{'topics':'team-wide','filter':'size(value)>0','unknown':%s}"));
        console("records", 4 * MB, in("{'topic':'team-wide','at':%s}"));
        all.add(new Case(
                Port.CONSOLE,
                "POST /api/logout",
                "POST /api/logout",
                JSON + "\r\nAuthorization: Bearer other",
                16 * KB,
                UNKNOWN_FIELD));
    }

    private void addRegistry() {
        for (String path : words(
                "/subjects/* /subjects/*/versions /compatibility/subjects/*/versions /compatibility/subjects/*/versions/*")) {
            registry("POST " + path, 8 * MB, in("{'schema':'\\'int\\'','metadata':%s}"));
        }
        all.add(new Case(
                Port.REGISTRY,
                "POST /subjects/*/versions",
                "POST /subjects/team-large/versions",
                JSON,
                850_000,
                value -> "{\"schema\":" + new TextNode("{\"type\":\"int\",\"other\":" + value + '}') + '}'));
        registry("POST /millrace/import", 8 * MB, in("{'versions':%s}"));
        registry("POST /millrace/lost", 8 * MB, in("{'versions':%s}"));
        for (String path : words("/config /config/* /mode /mode/*")) {
            registry("PUT " + path, 8 * MB, UNKNOWN_FIELD);
            registry("GET " + path, 0, UNKNOWN_FIELD);
            registry("DELETE " + path, 0, UNKNOWN_FIELD);
        }
        for (String path : words("""
                / /contexts /schemas /schemas/types /schemas/ids/* /schemas/ids/*/schema /schemas/ids/*/subjects /schemas/ids/*/versions
                /schemas/guids/* /schemas/guids/*/ids /subjects /subjects/*/metadata /subjects/*/versions /subjects/*/versions/*
                /subjects/*/versions/*/schema /subjects/*/versions/*/referencedby /millrace/subjects /millrace/subjects/*/ids
                /millrace/export""")) {
            registry("GET " + path, 0, UNKNOWN_FIELD);
        }
        withoutBody(Port.REGISTRY, "DELETE /subjects/*", "DELETE /subjects/team-none", "");
        withoutBody(Port.REGISTRY, "DELETE /subjects/*/versions/*", "DELETE /subjects/team-none/versions/1", "");
    }

    private void addOperations() {
        for (String name : words("""
                DescribeFailover SetFailoverCluster
                AdoptTopic CancelMoves DescribeMoves DiscardUnknownLogs FreeDeletedTopic GiveUpOffsets SetMaintenance RequestMoves AppendMoves PinTopic
                RotateClusterKey DescribeKeyRotation CheckClusterKeys StoreClusterKey
                UndeleteTopic AwaitRecords ListDeadLetters RedriveDeadLetters SettleRecords StartQueue CountDeadLetters CountShareRecords
                ListUnfinishedJobs FindGivenUpJobs AlterUserGroups DescribeUserGroups CheckPasswords DescribeTeams ExpireTransactionalIds
                DescribeLogin DescribeRecordTimes FindReadEnds Report.dependencies Reassign ResetOffsets PurgeCopy CatchUp
                CommitTable DeleteTable DescribeTables
                ChangeConnector DescribeConnectors DescribeConnectorOffsets ListConnectorClasses ValidateConnector CompareConnector
                CreateStandby DescribeStandby AwaitLink PromoteStandby DescribePrimary DescribeReadOnly ListPendingOffsets
                AnnounceRole DescribeEarlierCompaction CountCopy CheckOtherCluster CheckWayBack CheckOwnLogin ReadFinishedJobs TakeCut CutStep
                FindRecords FindInLogs
                Restore RestorePointStep FindObjects VerifyObjects VerifyLogs Report.balance Report.brokers Report.changes Report.clients
                Report.damage Report.deleted Report.disks Report.files Report.lag Report.lost_objects Report.memory Report.pins Report.racks Report.repair
                Report.store Report.suspect Report.tiered Report.topics Report.traffic Report.unknown Report.writers""")) {
            all.add(new Case(Port.KAFKA, name, name, "", 4 * MB, UNKNOWN_FIELD));
        }
        all.add(new Case(
                Port.KAFKA,
                "SchemaRegistry",
                "SchemaRegistry",
                "",
                8 * MB,
                in("\0POST\0/subjects/team-in-value\0{'schema':'1','metadata':%s}")));
    }

    private void sending(String route, String request, String headers, UnaryOperator<String> body) {
        all.add(new Case(Port.API, route, request, headers, RECORDS_BYTES, body));
    }

    private void console(String name, int bytesMax, UnaryOperator<String> body) {
        all.add(new Case(Port.CONSOLE, "POST /api/" + name, "POST /api/" + name, JSON, bytesMax, body));
    }

    private void registry(String route, int bytesMax, UnaryOperator<String> body) {
        String request = route.replaceAll("(subjects|config|mode)/\\*", "$1/team-in-value")
                .replace("*", "1");
        all.add(new Case(Port.REGISTRY, route, request, JSON, bytesMax, body));
    }

    private void withoutBody(Port port, String route, String request, String headers) {
        all.add(new Case(port, route, request, headers, 0, _ -> ""));
    }

    private static UnaryOperator<String> in(String template) {
        return value -> template.replace('\'', '"').replace("%s", value);
    }

    private static List<String> words(String text) {
        return List.of(text.split("\\s+", -1));
    }
}
