package io.millrace.cli.apply.plan;

/** The kinds of resources that a file describes. */
public enum Section {
    TOPICS("topics", "topic"),
    QUEUES("queues", "queue"),
    ACLS("acls", "ACL"),
    USERS("users", "user"),
    USER_GROUPS("userGroups", "user group"),
    QUOTAS("quotas", "quota"),
    LIMITS("limits", "limits of"),
    SCHEMAS("schemas", "subject"),
    CONNECTORS("connectors", "connector"),
    /** The connectors of submitted tables, by the names of the tables. */
    TABLES("tables", "table");

    private final String field;
    private final String noun;

    Section(String field, String noun) {
        this.field = field;
        this.noun = noun;
    }

    /** The name in a file. */
    public String field() {
        return field;
    }

    public String noun() {
        return noun;
    }
}
