package jdk.internal.faultline;

import java.util.Arrays;

/** The sleeping threads of a process, in a binary heap from which any of them can be removed. */
final class Timers {
  private Fiber[] heap = new Fiber[16];
  private int size;

  /** Returns the thread with the earliest deadline, or null. */
  Fiber first() {
    return heap[0];
  }

  void add(Fiber fiber, long deadline) {
    fiber.deadline = deadline;
    if (size == heap.length) {
      heap = Arrays.copyOf(heap, size * 2);
    }
    place(fiber, size++);
  }

  /** Removes a thread's timer, if it has one. */
  void remove(Fiber fiber) {
    if (fiber.timerIndex < 0) {
      return;
    }
    Fiber last = heap[--size];
    heap[size] = null;
    if (last != fiber) {
      place(last, fiber.timerIndex);
    }
    fiber.timerIndex = -1;
  }

  void clear() {
    Arrays.fill(heap, null);
    size = 0;
  }

  /** Moves a thread from a vacant position to where it belongs. */
  private void place(Fiber fiber, int vacant) {
    int index = vacant;
    while (index > 0 && fiber.deadline < heap[(index - 1) / 2].deadline) {
      set(index, heap[(index - 1) / 2]);
      index = (index - 1) / 2;
    }
    while (2 * index + 1 < size) {
      int child = 2 * index + 1;
      if (child + 1 < size && heap[child + 1].deadline < heap[child].deadline) {
        child++;
      }
      if (heap[child].deadline >= fiber.deadline) {
        break;
      }
      set(index, heap[child]);
      index = child;
    }
    set(index, fiber);
  }

  private void set(int index, Fiber fiber) {
    heap[index] = fiber;
    fiber.timerIndex = index;
  }
}
