/**
 * The delivery state of share groups, and the requests that read and write it. The module {@code queues} implements
 * {@link io.millrace.coordinator.share.ShareStateStore}. The group coordinator uses it to initialise and delete that state.
 */
@NullMarked
package io.millrace.coordinator.share;

import org.jspecify.annotations.NullMarked;
