/**
 * Simulates a pair of clusters in one thread. Real are the state machine, the rules for requests, the status, the metadata with its commands and
 * their encoding, and the answers of {@code ReadOnly} and {@code CopyMark}. Models stand for the logs, the copy of records, the coordinators, the
 * schema registry and the execution of steps. A cluster is one broker.
 */
@NullMarked
package io.millrace.standby.simulation;

import org.jspecify.annotations.NullMarked;
