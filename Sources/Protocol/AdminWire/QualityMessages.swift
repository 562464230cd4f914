/// The request of `dataset.quality`.
package struct QualityRequest: AdminRequestBody {
    package var dataset = ""
    /// The number of the job to continue; nil begins one.
    package var job: Int64?

    package init() {}
    package init(dataset: String, job: Int64? = nil) { (self.dataset, self.job) = (dataset, job) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("dataset", &dataset)
        coder.optional("job", &job)
    }
}

/// The answer of `dataset.quality`.
package struct QualityStep: AdminObject {
    package var job: Int64 = 0
    /// The number of records examined so far.
    package var examined: Int64 = 0
    /// The result, once the job has ended.
    package var quality: DatasetQuality?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("job", &job)
        coder.required("examined", &examined)
        coder.optional("quality", &quality)
    }
}

/// Counts over a dataset's records, without any key or value. Times are milliseconds since 1970.
package struct DatasetQuality: AdminObject {
    package var dataset = "", name = "", owner = "", ownerName = ""
    /// The time of the state in which the count ended.
    package var time: Int64 = 0, index: Int64 = 0
    package var records: Int64 = 0
    /// When the dataset last changed. Without `about` it is the last write of a record that is still there.
    package var changedAt: Int64?
    /// Members of `about` that have no value.
    package var lacks: [String] = []
    /// The records by year of their last write, ascending.
    package var years: [Year] = []
    package var fields: [Field] = []

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("dataset", &dataset)
        coder.required("name", &name)
        coder.required("owner", &owner)
        coder.required("ownerName", &ownerName)
        coder.required("time", &time)
        coder.required("index", &index)
        coder.required("records", &records)
        coder.optional("changedAt", &changedAt)
        coder.required("lacks", &lacks)
        coder.required("years", &years)
        coder.required("fields", &fields)
    }

    /// The records whose last write was in a year of Vietnam.
    package struct Year: AdminObject {
        package var year: Int64 = 0, records: Int64 = 0

        package init() {}
        package init(year: Int64, records: Int64) { (self.year, self.records) = (year, records) }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("year", &year)
            coder.required("records", &records)
        }
    }

    /// The counts of one field.
    package struct Field: AdminObject {
        package var name = "", title = ""
        package var isRequired = false
        /// Records without a value.
        package var empty: Int64 = 0
        /// The code of the field's code list, if any, and the number of records whose value is not in it.
        package var codeList: String?
        package var notInList: Int64?

        package init() {}

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("name", &name)
            coder.required("title", &title)
            coder.required("required", &isRequired)
            coder.required("empty", &empty)
            coder.optional("codeList", &codeList)
            coder.optional("notInList", &notInList)
        }
    }
}
