/**
 * The implementation of {@link io.millrace.storage.LogStore}, which connects the other packages. Other modules use only
 * {@link io.millrace.storage.store.LogDirectories}.
 */
@NullMarked
package io.millrace.storage.store;

import org.jspecify.annotations.NullMarked;
