package io.millrace.compat.access;

import java.util.List;
import java.util.function.BiFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A request that every user sends at the last version, and those with a single permission also at the first. It has no effect that later answers would show.
 *
 * @param request creates the request for a broker and a version
 */
record Probe(ApiKeys key, String name, short since, short until, BiFunction<AccessBroker, Short, ApiMessage> request) {
    /** Of each pair, the first exists. Users can have access to those that begin with "a-". */
    static final List<String> TOPICS = List.of("a-1", "a-0", "b-1", "b-0");

    static Probe of(ApiKeys key, BiFunction<AccessBroker, Short, ApiMessage> request) {
        return of(key, "", request);
    }

    static Probe of(ApiKeys key, String name, BiFunction<AccessBroker, Short, ApiMessage> request) {
        return new Probe(key, name, key.oldestVersion(), key.latestVersion(false), request);
    }

    Probe since(int version) {
        return new Probe(key, name, (short) version, until, request);
    }

    Probe until(int version) {
        return new Probe(key, name, since, (short) version, request);
    }

    List<Short> versions(String user) {
        return since == until || user.startsWith("without-") ? List.of(until) : List.of(since, until);
    }

    String at(short version) {
        return key + (name.isEmpty() ? "" : " (" + name + ")") + " v" + version;
    }
}
