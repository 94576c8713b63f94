package io.millrace.metadata.legacy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.move.MoveImage;
import io.millrace.metadata.remote.RemoteImage;

/** Chooses the format of an image below feature level 12 as release 1.2 does, so that both write the same bytes. */
public final class OldImageFormats {
    private OldImageFormats() {}

    /** The oldest format that can hold the image. */
    public static int oldestFor(ClusterImage image) {
        if (!image.access().groups().equals(UserGroups.EMPTY)) {
            return ImageFormatV8.VERSION;
        }
        if (!image.deleted().discarded().isEmpty() || !image.moves().requests().isEmpty()) {
            return ImageFormatV7.VERSION;
        }
        if (!image.remote().equals(RemoteImage.EMPTY)) {
            return ImageFormatV6.VERSION;
        }
        if (!image.moves().equals(MoveImage.EMPTY)
                || hasDamage(image)
                || !image.deleted().isEmpty()) {
            return ImageFormatV5.VERSION;
        }
        if (!image.access().isEmpty() || !image.features().isEmpty()) {
            return ImageFormatV4.VERSION;
        }
        return image.users().isEmpty() ? ImageFormatV2.VERSION : ImageFormatV3.VERSION;
    }

    private static boolean hasDamage(ClusterImage image) {
        return image.topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> !partition.recovery().damaged().isEmpty());
    }
}
