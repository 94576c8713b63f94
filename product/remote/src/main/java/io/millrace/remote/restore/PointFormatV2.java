package io.millrace.remote.restore;

import io.millrace.remote.catalogue.CatalogueInput;
import io.millrace.remote.catalogue.CatalogueOutput;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.log.ObjectFormat;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.Utils;

/**
 * Version 2 of the root of a restore point, for a cluster with schemas. Other points keep {@link PointFormatV1}. A program that knows only that
 * version rejects this root, instead of restoring records without their schemas.
 *
 * <pre>
 * root = the fields of version 1, revision of the registry, pages [digest, range]
 * </pre>
 */
final class PointFormatV2 {
    static final ObjectFormat ROOT = new ObjectFormat(PointFormatV1.ROOT.magic(), (short) 2);

    private PointFormatV2() {}

    /** The contents of a root of either version. */
    record Root(PointFormatV1.Root first, SavedSchemas schemas) {}

    static void write(ObjectStore store, String key, Root root) throws IOException {
        byte[] first = PointFormatV1.encode(root.first());
        if (root.schemas().pages().isEmpty()) {
            PointFormatV1.ROOT.write(store, key, out -> out.write(first));
            return;
        }
        CatalogueOutput schemas = new CatalogueOutput().int64(root.schemas().revision());
        schemas.list(root.schemas().pages(), page -> PointFormatV1.write(schemas.uuid(page.digest()), page.bytes()));
        ROOT.write(store, key, out -> {
            out.write(first);
            out.write(Utils.toArray(schemas.bytes()));
        });
    }

    static Root read(ObjectStore store, String key) throws IOException {
        Root root = ROOT.readSince(PointFormatV1.ROOT.version(), store, key, version -> contents -> {
            CatalogueInput in = new CatalogueInput(ByteBuffer.wrap(contents.readAllBytes()));
            return new Root(PointFormatV1.root(in), version == ROOT.version() ? schemas(in) : SavedSchemas.NONE);
        });
        long number = root.first().summary().number();
        if (PointKeys.number(key).orElse(number) != number) {
            throw new DamagedObjectException(key, "it has the contents of point " + number);
        }
        return root;
    }

    private static SavedSchemas schemas(CatalogueInput in) {
        return new SavedSchemas(
                in.int64(), in.list(() -> new SavedSchemas.Page(in.uuid(), PointFormatV1.range(in, in.string()))));
    }
}
