/** {@code millrace quota}: limits on what users, client ids and addresses may use. */
@NullMarked
package io.millrace.cli.quota;

import org.jspecify.annotations.NullMarked;
