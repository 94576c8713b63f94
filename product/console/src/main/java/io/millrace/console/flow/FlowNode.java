package io.millrace.console.flow;

/**
 * A box of the map.
 *
 * @param id stays the same between requests. Everything that reads as a group has the id of that group
 * @param detail the type of a group or connector, or the user of a producer; may be empty
 * @param state of a group, connector or table; may be empty
 * @param failing whether it is a connector or a table with a problem
 */
record FlowNode(String id, Kind kind, String name, String detail, String state, boolean failing, FlowLoad load) {
    enum Kind {
        PRODUCER,
        TOPIC,
        QUERY,
        ICEBERG,
        CONNECTOR,
        GROUP
    }

    static String topicId(String topic) {
        return "topic:" + topic;
    }

    static String groupId(String group) {
        return "group:" + group;
    }

    boolean needsAttention() {
        return failing || load.late();
    }

    FlowNode plus(FlowLoad more) {
        return new FlowNode(id, kind, name, detail, state, failing, load.plus(more));
    }

    FlowNode asQuery() {
        return new FlowNode(id, Kind.QUERY, name, "", state, failing, load);
    }
}
