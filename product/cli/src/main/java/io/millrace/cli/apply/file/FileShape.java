package io.millrace.cli.apply.file;

import java.util.List;

/** The mappings of a file that have fixed fields. A test compares them with docs/reference/apply.schema.json. */
enum FileShape {
    FILE("cluster incomplete prefixes topics queues acls users userGroups quotas limits schemas connectors tables"),
    TOPIC("partitions replicationFactor config"),
    QUEUE("topic attempts backoff maxBackoff lock delay order deadLetters config"),
    ACL(
            "principal access role operations prefix topic group transactionalId subject cluster user delegationToken patternType host"),
    USER("password"),
    QUOTA(
            "user defaultUser clientId defaultClientId ip defaultIp produce consume requestPercent partitionChanges connections"),
    SUBJECT("compatibility versions type schema file references"),
    VERSION("version type schema file references omitted"),
    REFERENCE("name subject version"),
    CONNECTOR("workers config"),
    TABLE(
            "workers topic sql timeZone location endpoint region pathStyle catalog catalogConfig namespace partitionBy column history retention keepSnapshots noMaintenance interval deadLetters keyDecoder valueDecoder");

    private final String fields;

    FileShape(String fields) {
        this.fields = fields;
    }

    List<String> fields() {
        return List.of(fields.split(" ", -1));
    }
}
