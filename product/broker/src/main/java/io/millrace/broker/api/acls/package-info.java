/**
 * Handlers for ACLs: creation, description and deletion.
 */
@NullMarked
package io.millrace.broker.api.acls;

import org.jspecify.annotations.NullMarked;
