/** Checks that the object store still has what the cluster needs, and uploads lost objects again (decision 0038). */
@NullMarked
package io.millrace.remote.verify;

import org.jspecify.annotations.NullMarked;
