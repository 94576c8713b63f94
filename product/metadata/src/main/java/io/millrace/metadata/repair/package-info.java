/** The part of the cluster image with which the cluster looks after itself: automatic moves of replicas, outages and maintenance. */
@NullMarked
package io.millrace.metadata.repair;

import org.jspecify.annotations.NullMarked;
