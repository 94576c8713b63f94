/**
 * Handlers for the cluster and its brokers: API versions, features, the metadata quorum and log directories.
 */
@NullMarked
package io.millrace.broker.api.cluster;

import org.jspecify.annotations.NullMarked;
