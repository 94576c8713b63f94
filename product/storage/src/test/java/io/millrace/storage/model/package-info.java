/**
 * Compares a log store on a simulated disk with plain models of its logs, through random actions and crashes. {@link ModelAction}
 * lists the actions.
 */
@NullMarked
package io.millrace.storage.model;

import org.jspecify.annotations.NullMarked;
