/**
 * The transition between the classic and the consumer protocol (KIP-848): requests of classic members in a consumer
 * group, and the conversion of members when a group changes its type. {@code ProtocolMigration} decides when that
 * happens.
 */
@NullMarked
package io.millrace.coordinator.group.consumer.upgrade;

import org.jspecify.annotations.NullMarked;
