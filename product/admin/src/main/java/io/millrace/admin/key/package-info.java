/**
 * The rotation of the cluster key (decision 0107).
 *
 * <pre>
 * RotationRules       the state machine: decides each step from the metadata and the brokers' answers
 * RotationDriver      executes the steps: those of the cluster on the controller, and those of each broker's own keys
 * LocalKeys           this broker's part: stores the new key, and drops the old one
 * *Operation          the calls of the operator, and those of the controller to each broker
 * </pre>
 *
 * The new key is never in the metadata or in a response. Only the controller sends it, over TLS, to the addresses of registered brokers.
 */
@NullMarked
package io.millrace.admin.key;

import org.jspecify.annotations.NullMarked;
