/**
 * Sends every version of every request to a cluster, in the good case and in each {@link
 * io.millrace.compat.versions.Situation} that makes it fail, and compares the error codes with those recorded from an Apache
 * Kafka cluster. The requests are generated from Kafka's schemas, so a new version or field is covered without a new test.
 */
@NullMarked
package io.millrace.compat.versions;

import org.jspecify.annotations.NullMarked;
