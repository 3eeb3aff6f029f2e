package jdk.internal.faultline;

import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import jdk.internal.access.SharedSecrets;

/**
 * The identity of the file behind a descriptor, which a rename does not change.
 *
 * @param descriptor the descriptor, since its number is reused once it is closed
 * @param link a path that opens the same file
 * @param inode the file's inode number
 */
record OpenFile(WeakReference<FileDescriptor> descriptor, String link, Object inode) {
  /** By the number of the descriptor. */
  private static OpenFile[] known = new OpenFile[0];

  boolean isOpen() {
    FileDescriptor open = descriptor.get();
    return open != null && open.valid();
  }

  static OpenFile of(FileDescriptor descriptor) throws IOException {
    int number = SharedSecrets.getJavaIOFileDescriptorAccess().get(descriptor);
    if (number >= known.length) {
      known = Arrays.copyOf(known, 2 * number + 1);
    }
    if (known[number] == null || !known[number].descriptor.refersTo(descriptor)) {
      String link = "/proc/self/fd/".concat(Integer.toString(number));
      Object inode = Files.getAttribute(Path.of(link), "unix:ino");
      known[number] = new OpenFile(new WeakReference<>(descriptor), link, inode);
    }
    return known[number];
  }
}
