import Localization

/// The site's name, description and publisher, from the configuration's section `[site]`.
package struct Site: Equatable, Sendable {
    package var name: String
    package var nameEnglish: String
    package var description: String
    package var descriptionEnglish: String
    /// Who runs the site.
    package var publisher: String
    package var brand: Brand = Brand()

    package init(
        name: String = "Cổng dữ liệu mở", nameEnglish: String = "Open data portal",
        description: String = "Dữ liệu mở của các cơ quan nhà nước trong tỉnh: xem, tìm và tải về miễn phí.",
        descriptionEnglish: String = "Open data of the province's agencies: read, search and download, free of charge.",
        publisher: String = "Kho dữ liệu số dùng chung của tỉnh"
    ) {
        self.name = name
        self.nameEnglish = nameEnglish
        self.description = description
        self.descriptionEnglish = descriptionEnglish
        self.publisher = publisher
    }

    package func name(in language: Language) -> String { language == .english ? nameEnglish : name }
    package func description(in language: Language) -> String {
        language == .english ? descriptionEnglish : description
    }
}
