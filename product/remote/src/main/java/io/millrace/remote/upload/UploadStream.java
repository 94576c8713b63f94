package io.millrace.remote.upload;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Reads the batches of an upload as fast as the quota allows, and fails when the upload is no longer wanted. */
final class UploadStream extends FilterInputStream {
    private final CopyQuota quota;
    private final BooleanSupplier isStopped;

    UploadStream(InputStream batches, CopyQuota quota, BooleanSupplier isStopped) {
        super(batches);
        this.quota = quota;
        this.isStopped = isStopped;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        if (isStopped.getAsBoolean()) {
            throw new IOException("The transfer was stopped");
        }
        int count = in.read(bytes, from, quota.stepBytes(length));
        if (count > 0) {
            LockSupport.parkNanos(quota.take(count));
        }
        return count;
    }
}
