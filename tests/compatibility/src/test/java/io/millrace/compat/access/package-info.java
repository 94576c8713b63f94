/**
 * ACLs: Millrace and Apache Kafka 4.4 with the same users and ACLs give the same answers.
 */
@NullMarked
package io.millrace.compat.access;

import org.jspecify.annotations.NullMarked;
