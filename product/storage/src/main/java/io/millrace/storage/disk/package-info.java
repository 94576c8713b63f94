/**
 * Access to the file system.
 *
 * <pre>
 * {@link io.millrace.storage.disk.Disk}         the operations that storage uses. Tests replace it by a simulated disk
 * {@link io.millrace.storage.disk.FileDisk}     the operating system's files
 * {@link io.millrace.storage.disk.DiskFault}    tells full and failed disks from transient failures
 * {@link io.millrace.storage.disk.CheckedFile}  a small file with magic, version and checksum, replaced atomically
 * {@link io.millrace.storage.disk.OpenFiles}    limits the number of open files. Each one is a {@link io.millrace.storage.disk.SharedFile}
 * </pre>
 */
@NullMarked
package io.millrace.storage.disk;

import org.jspecify.annotations.NullMarked;
