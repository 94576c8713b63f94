/**
 * millrace acl: what users may do.
 */
@NullMarked
package io.millrace.cli.acl;

import org.jspecify.annotations.NullMarked;
