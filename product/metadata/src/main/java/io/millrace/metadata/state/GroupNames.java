package io.millrace.metadata.state;

import java.util.List;

/** The names of groups of users, sorted. */
public record GroupNames(List<String> names) {}
