extension Vietnamese {
    /// What `kho` says of clusters, nodes and certificates.
    static let cluster: StaticString = """
        node.backup does not say its number
            node.backup không cho biết số của lần sao lưu
        %1 was created by somebody else while the backup was written
            %1 đã được tạo bởi người khác trong khi ghi bản sao lưu
        mv %1 to another name: it is the complete backup
            đổi tên %1 bằng mv: đó là bản sao lưu đầy đủ
        protocol error: %1
            lỗi giao thức: %1
        protocol error: the received backup does not match the checksum of the node
            lỗi giao thức: bản sao lưu nhận được không khớp mã kiểm tra của nút
        repeat the command
            chạy lại lệnh
        %1  %2  owner @3, class @4, @5, key @6
            %1  %2  chủ sở hữu @3, hình thức chia sẻ @4, @5, khóa @6
        level @1 of @2, which %3 does not know
            mức @1/@2, %3 không biết mức này
        level @1 of @2, which %3 do not know
            mức @1/@2, %3 không biết mức này
        level @1 of @2: kho cluster upgrade
            mức @1/@2: kho cluster upgrade
        level @1
            mức @1
        there is no member "%1"; the members are %2
            không có thành viên "%1"; các thành viên là %2
        there is no member %1; the members are %2
            không có thành viên %1; các thành viên là %2
        not every member knows level @1
            không phải mọi thành viên đều biết mức @1
        @1 runs khod @2
            @1 chạy khod @2
        upgrade khod on these nodes and restart them, then repeat the command
            nâng cấp khod trên các nút này và khởi động lại, rồi chạy lại lệnh
        no answer
            không trả lời
        unreachable
            không liên lạc được
        its administration address is not host:port
            địa chỉ quản trị của nút không có dạng host:port
        node @1 answers at its address
            nút @1 trả lời tại địa chỉ này
        it has an empty data directory; is its disk mounted?
            thư mục dữ liệu của nút trống; đĩa của nút đã được gắn chưa?
        it belongs to cluster @1
            nút thuộc cụm @1
        a node that belongs to no cluster yet
            nút chưa thuộc cụm nào
        these nodes have not formed a cluster yet
            các nút này chưa lập thành cụm
        mount their disks and restart khod if they have had data; kho init forms a new, empty cluster
            nếu các nút đã từng có dữ liệu, hãy gắn đĩa và khởi động lại khod; kho init lập một cụm mới, trống
        kho context show for the addresses in use, and systemctl status khod on the nodes
            kho context show để xem các địa chỉ đang dùng, và systemctl status khod trên các nút
        @1 of @2 voters answers
            @1/@2 nút biểu quyết trả lời
        @1 of @2 voters answer
            @1/@2 nút biểu quyết trả lời
        @1 of @2 voters answer, @3 are needed
            @1/@2 nút biểu quyết trả lời, cần @3
        no leader: @1 of @2 voters answer, but none of them is the leader
            không có nút chủ: @1/@2 nút biểu quyết trả lời, nhưng không nút nào là nút chủ
        no quorum: $1
            không đủ đa số: $1
        NO QUORUM: $1
            KHÔNG ĐỦ ĐA SỐ: $1
        no quorum: no query node reaches a majority of the voters
            không đủ đa số: không nút truy vấn nào liên lạc được với đa số các nút biểu quyết
        repeat the command in a few seconds
            chạy lại lệnh sau vài giây
        start khod on these nodes, then kho cluster status
            khởi động khod trên các nút này, rồi chạy kho cluster status
        tolerates $1
            chịu được $1
        Cluster @1  @2  $3  $4
            Cụm @1  @2  $3  $4
        Cluster @1  @2  $3  $4  $5
            Cụm @1  @2  $3  $4  $5
        @1 by @2
            @1 chậm @2 mục
        behind: $1
            bị chậm: $1
        @1, term @2
            @1, nhiệm kỳ @2
        no node leads
            không có nút chủ
        all @1 answer
            cả @1 đều trả lời
        no answer: $1
            không trả lời: $1
        nobody is more than @1 entries behind
            không nút nào chậm quá @1 mục
        @1 @2 (answers here, but not the leader: is @3 open?)
            @1 @2 (nút trả lời ở đây nhưng không trả lời nút chủ: @3 có mở không?)
        @1 @2 (answers here, but not the leader: is its peer address open?)
            @1 @2 (nút trả lời ở đây nhưng không trả lời nút chủ: địa chỉ liên nút của nút có mở không?)
        @1 TOKENS (%2)
            @1 TOKENS (%2)
        @1 DAMAGED
            @1 DAMAGED
        @1 LOW_SPACE
            @1 LOW_SPACE
        @1 CLOCK
            @1 CLOCK
        @1 AUDIT
            @1 AUDIT
        @1 SLOW_DISK
            @1 SLOW_DISK
        @1 DEAF
            @1 DEAF
        @1 NO_SPARE
            @1 NO_SPARE
        DAMAGED
            DAMAGED
        LOW_SPACE
            LOW_SPACE
        CLOCK
            CLOCK
        AUDIT
            AUDIT
        SLOW_DISK
            SLOW_DISK
        DEAF
            DEAF
        NO_SPARE
            NO_SPARE
        TOKENS
            TOKENS
        one of issuer @1 ends in $2
            một khóa của bên phát hành @1 hết hạn sau $2
        $1: register the next one beside it (kho issuer apply)
            $1: hãy đăng ký thêm khóa kế tiếp (kho issuer apply)
        no issuer's key ends within 30 days
            không khóa nào của các bên phát hành hết hạn trong 30 ngày
        @1.@2.@3
            @1.@2.@3
        the cluster is not healthy
            cụm không bình thường
        kho cluster status, or a longer --timeout
            kho cluster status, hoặc --timeout dài hơn
        check whether the change took effect; repeat the command if not
            xem thay đổi đã có hiệu lực chưa; nếu chưa, chạy lại lệnh
        the command was interrupted
            lệnh bị gián đoạn
        the connection was closed while it was in use
            kết nối bị đóng trong khi đang dùng
        compare kho version with the nodes' versions in kho cluster status
            so sánh kho version với phiên bản của các nút trong kho cluster status
        operation @1 of the batch
            thao tác thứ @1 của lô
        --context, or --cert and --key, with an administrator's certificate; kho context show names the one in use
            dùng --context, hoặc --cert và --key, với chứng thư số của quản trị viên; kho context show cho biết chứng thư số đang dùng
        kho context show for the certificate in use; an administrator registers its principal with kho principal apply
            kho context show để xem chứng thư số đang dùng; quản trị viên đăng ký chủ thể của chứng thư số bằng kho principal apply
        journalctl -u khod on the node
            chạy journalctl -u khod trên nút
        the node at @1 does not identify itself
            nút tại @1 không cho biết mình là nút nào
        @1  @2  query node, version @3
            @1  @2  nút truy vấn, phiên bản @3
        @1  @2  storage node, version @3
            @1  @2  nút lưu trữ, phiên bản @3
        $1, already a member
            $1, đã là thành viên
        @1 already belongs to cluster @2
            @1 đã thuộc cụm @2
        start it with an empty data directory
            khởi động nút với thư mục dữ liệu trống
        the answer to member.add has no node number
            trả lời cho member.add không có số của nút
        the cluster stays at level @1 of @2: kho cluster upgrade
            cụm vẫn ở mức @1/@2: kho cluster upgrade
        @1  is node @2 of cluster @3
            @1  là nút @2 của cụm @3
        @1 is not host:port
            @1 không có dạng host:port
        @1 and @2 belong to different clusters: @3 and @4
            @1 và @2 thuộc hai cụm khác nhau: @3 và @4
        @1 already belongs to cluster @2, whose voters are %3
            @1 đã thuộc cụm @2, có các nút biểu quyết %3
        repeat the command with these nodes, or with nodes whose data directories are empty
            chạy lại lệnh với các nút này, hoặc với các nút có thư mục dữ liệu trống
        @1 has lost the data directory with which cluster @2 was formed
            @1 đã mất thư mục dữ liệu dùng khi lập cụm @2
        replace it with kho member add and kho member replace; if the cluster was never used, start all nodes with empty data directories
            thay nút bằng kho member add và kho member replace; nếu cụm chưa từng được dùng, hãy khởi động mọi nút với thư mục dữ liệu trống
        a cluster has 1, 3 or 5 storage nodes, not @1
            một cụm có 1, 3 hoặc 5 nút lưu trữ, không phải @1
        @1 at @2 is a query node; --nodes takes storage nodes
            @1 tại @2 là nút truy vấn; --nodes nhận các nút lưu trữ
        --query @1 instead
            dùng --query @1
        the nodes at @1 and @2 are both called @3
            các nút tại @1 và @2 cùng tên @3
        the certificates are of different clusters: @1 of @2, @3 of @4
            các chứng thư số thuộc hai cụm khác nhau: @1 thuộc @2, @3 thuộc @4
        @1 and @2 have the same peer address @3
            @1 và @2 có cùng địa chỉ liên nút @3
        cluster @1 formed; your certificate is its first administrator
            đã lập cụm @1; chứng thư số của bạn là quản trị viên đầu tiên
        cluster @1 was formed before
            cụm @1 đã được lập trước đó
        %1 must hold host:port, not "%2"
            %1 phải có dạng host:port, không phải "%2"
        --learner must be host:port, not "%1"
            --learner phải có dạng host:port, không phải "%1"
        it did not answer
            nút không trả lời
        its rescan has not ended
            nút chưa đọc lại xong
        $1 does not fit the checksum
            $1 không khớp mã kiểm tra
        $1 do not fit the checksum
            $1 không khớp mã kiểm tra
        @1 records are stored where @2 were written
            có @1 bản ghi được lưu trong khi đã ghi @2 bản ghi
        the stored records are not those that were written
            các bản ghi đang lưu không phải là các bản ghi đã ghi
        $1 compared at log index @2
            đã so sánh $1 tại vị trí nhật ký @2
        $1, an earlier index, because writes never paused
            $1, một vị trí trước đó, vì việc ghi không lúc nào ngừng
        $1; stored records undamaged on all of them
            $1; bản ghi lưu trên tất cả các nút này không bị hỏng
        $1; stored records undamaged on @2 of them
            $1; bản ghi lưu trên @2 nút không bị hỏng
        @1  differs on %2
            @1  khác ở %2
        $1 differs between nodes
            $1 khác nhau giữa các nút
        $1 differ between nodes
            $1 khác nhau giữa các nút
        the stored records of %1 are damaged
            các bản ghi lưu trên %1 bị hỏng
        not every node answers
            không phải mọi nút đều trả lời
        the nodes reached no common log index within @1
            các nút không đạt được vị trí nhật ký chung trong @1
        a longer --timeout, or a time with fewer writes
            dùng --timeout dài hơn, hoặc chạy lúc ít ghi hơn
        the nodes know no level above @1, which the cluster has
            các nút không biết mức nào cao hơn @1, là mức hiện tại của cụm
        khod before @1
            khod trước @1
        an older khod
            khod cũ hơn
        this cannot be undone: $1 does not run this cluster's nodes any more
            không thể hoàn tác: $1 không còn chạy được các nút của cụm này
        raise cluster @1 from level @2 to @3
            nâng cụm @1 từ mức @2 lên @3
        raising the cluster from level @1 to @2, which cannot be undone, needs a confirmation, and there is no terminal to ask on
            cần xác nhận việc nâng cụm từ mức @1 lên @2, là việc không thể hoàn tác, nhưng không có thiết bị đầu cuối để hỏi
        --yes to do it; afterwards only a backup leads back
            dùng --yes để thực hiện; sau đó chỉ còn cách khôi phục từ bản sao lưu
        the cluster stays at level @1
            cụm vẫn ở mức @1
        $1 would be removed from a cluster of $2
            $1 sẽ bị loại khỏi cụm có $2
        @1 would be removed from a cluster of $2
            @1 sẽ bị loại khỏi cụm có $2
        @1 would be replaced by @2 in a cluster of $3
            @1 sẽ được thay bằng @2 trong cụm có $3
        @1 is the only voter
            @1 là nút biểu quyết duy nhất
        @1 is not a voter
            @1 không phải là nút biểu quyết
        @1 is already a voter
            @1 đã là nút biểu quyết
        @1 is a query node; only storage nodes vote
            @1 là nút truy vấn; chỉ nút lưu trữ được biểu quyết
        @1 would serve no clients until its records are replaced by another node's
            @1 sẽ không phục vụ máy khách cho đến khi các bản ghi được thay bằng của nút khác
        @1 is not rebuilt yet; the rebuild continues
            @1 chưa được dựng lại xong; việc dựng lại vẫn tiếp tục
        @1 is still the leader: no other voter can take over
            @1 vẫn là nút chủ: không nút biểu quyết nào khác đảm nhiệm được
        "%1" is neither a member name nor HOST:PORT
            "%1" không phải là tên thành viên và cũng không có dạng HOST:PORT
        @1 has no administration address
            @1 không có địa chỉ quản trị
        another file name, or rm %1
            dùng tên tệp khác, hoặc rm %1
        --key with the file that kho node backup-key created
            dùng --key với tệp do kho node backup-key tạo
        %1: backup key created
            %1: đã tạo khóa sao lưu
        --scratch with a directory that you can write to
            dùng --scratch với thư mục mà bạn ghi được
        --key with the key that the node had when the backup was made
            dùng --key với khóa của nút vào lúc sao lưu
        another backup, or copy the file again
            dùng bản sao lưu khác, hoặc chép lại tệp
        restore to a storage node, then add this one with kho member add
            khôi phục vào một nút lưu trữ, rồi thêm nút này bằng kho member add
        certificates that were issued by that cluster's authority
            dùng chứng thư số do CA của cụm đó phát hành
        ls -l %1; remove it if an interrupted restore left it or nobody needs it
            ls -l %1; xóa đi nếu đó là phần còn lại của lần khôi phục bị gián đoạn hoặc không ai cần
        correct this, then repeat the command before khod starts
            sửa điểm này, rồi chạy lại lệnh trước khi khởi động khod
        %1 cannot be restored: $2
            không khôi phục được %1: $2
        a cluster name may contain only lower-case letters a–z, digits, '-', '_' and '.', at most @1 characters
            tên cụm chỉ gồm chữ thường a–z, chữ số, '-', '_' và '.', nhiều nhất @1 ký tự
        a name may contain only lower-case letters a–z, digits, '-', '_' and '.', at most @1 characters
            tên chỉ gồm chữ thường a–z, chữ số, '-', '_' và '.', nhiều nhất @1 ký tự
        --name may contain only lower-case letters a–z, digits, '-', '_' and '.', and must not be "ca"
            --name chỉ gồm chữ thường a–z, chữ số, '-', '_' và '.', và không được là "ca"
        --days must be from 1 to 36500
            --days phải từ 1 đến 36500
        ca.crt is not the certificate of a cluster's authority
            ca.crt không phải là chứng thư số CA của cụm
        ca.key is not a private key (PEM)
            ca.key không phải là khóa riêng (PEM)
        ca.key is encrypted
            ca.key đã được mã hóa
        openssl pkey -in ca.key writes it without the password
            openssl pkey -in ca.key ghi ra khóa không có mật khẩu
        ca.key is a kind of key that cannot sign
            ca.key thuộc loại khóa không dùng để ký được
        ca.key is not the key of ca.crt
            ca.key không phải là khóa của ca.crt
        the authority belongs to cluster @1, not to @2
            CA thuộc cụm @1, không thuộc @2
        the authority's certificate has expired
            chứng thư số CA đã hết hạn
        kho cert ca --force, then issue new certificates for all nodes and clients
            kho cert ca --force, rồi phát hành chứng thư số mới cho mọi nút và máy khách
        --host must be a DNS name in lower case or an IP address, not "%1"
            --host phải là tên DNS viết thường hoặc địa chỉ IP, không phải "%1"
        %1 already exists
            %1 đã tồn tại
        --force to overwrite it
            dùng --force để ghi đè
        %1 contains no authority (ca.crt, ca.key)
            %1 không có CA (ca.crt, ca.key)
        --dir with the directory of the certificates, or kho cert ca --cluster NAME --dir %1
            dùng --dir với thư mục chứa chứng thư số, hoặc kho cert ca --cluster NAME --dir %1
        %1 is not a certificate (PEM)
            %1 không phải là chứng thư số (PEM)
        %1: @2, expires @3
            %1: @2, hết hạn @3
        %1: authority of @2, expires @3
            %1: CA của @2, hết hạn @3
        one certificate expires within @1 days
            một chứng thư số hết hạn trong @1 ngày
        @1 certificates expire within @2 days
            @1 chứng thư số hết hạn trong @2 ngày
        @1 days left
            còn @1 ngày
        kho cert node --help, which issues the node's certificate
            kho cert node --help, lệnh phát hành chứng thư số cho nút
        kho node backup-key %1, or copy the key of the other nodes
            kho node backup-key %1, hoặc chép khóa của các nút khác
        %1 does not exist
            %1 không tồn tại
        %1 cannot be read: $2
            không đọc được %1: $2
        %1: storage node @2, no errors
            %1: nút lưu trữ @2, không có lỗi
        %1: query node @2, no errors
            %1: nút truy vấn @2, không có lỗi
        repeat the command as the user that runs khod; if it fails too, ls -l %1
            chạy lại lệnh bằng người dùng chạy khod; nếu vẫn thất bại, ls -l %1
        correct %1, then run kho config check %2
            sửa %1, rồi chạy kho config check %2
        kho config check FILE, with the path of khod's configuration
            kho config check FILE, với đường dẫn tệp cấu hình của khod
        """
}
