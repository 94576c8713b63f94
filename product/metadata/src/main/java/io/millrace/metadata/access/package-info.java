/** The part of the cluster image that controls clients: ACLs, client quotas and delegation tokens. */
@NullMarked
package io.millrace.metadata.access;

import org.jspecify.annotations.NullMarked;
