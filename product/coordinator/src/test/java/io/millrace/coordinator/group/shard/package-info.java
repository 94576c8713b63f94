/** Model tests: simulated clients send random requests while the log fails and the shard changes its leader. */
@NullMarked
package io.millrace.coordinator.group.shard;

import org.jspecify.annotations.NullMarked;
