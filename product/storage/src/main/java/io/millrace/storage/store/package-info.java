/**
 * The implementation of {@link io.millrace.storage.LogStore}, which connects the other packages.
 */
@NullMarked
package io.millrace.storage.store;

import org.jspecify.annotations.NullMarked;
