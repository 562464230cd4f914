package vn.kho;

/** A client's certificate files: the newest content of them that fits together. */
final class CertificateFiles {
    // Guarded by this.
    private Identity current;
    private String fault = "";

    /** Throws {@link KhoException.Invalid} if a file cannot be used. */
    CertificateFiles(Settings settings) {
        current = new Identity(settings.certificate(), settings.key(), settings.authority());
    }

    /** Reads the files, and uses them from now on if they are new and fit. Returns what is in use. */
    synchronized Identity reload() {
        try {
            current = current.successor();
            fault = "";
        } catch (KhoException.Invalid e) {
            fault = "; new certificate files are not used: " + e.getMessage();
        }
        return current;
    }

    /** Why new files are not used, as the end of a sentence; empty if there are none. */
    synchronized String fault() {
        return fault;
    }
}
