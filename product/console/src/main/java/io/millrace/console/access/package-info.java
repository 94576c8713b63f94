/** Users, ACLs and quotas in the console. */
@NullMarked
package io.millrace.console.access;

import org.jspecify.annotations.NullMarked;
