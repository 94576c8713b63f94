/**
 * Handlers for consumer groups of both protocols, and for committed offsets.
 */
@NullMarked
package io.millrace.broker.api.groups;

import org.jspecify.annotations.NullMarked;
