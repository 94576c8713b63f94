/**
 * Reads and verifies the files of logs for {@code millrace log}, beside a running broker if there is one. Other modules may use
 * this package.
 */
@NullMarked
package io.millrace.storage.inspect;

import org.jspecify.annotations.NullMarked;
