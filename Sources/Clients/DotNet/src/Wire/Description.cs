namespace Kho.Wire;

/// <summary>Fields that a pause keeps out of a description, and the end of that pause.</summary>
internal sealed record PausedFields(uint Dataset, string Until, KhoActions Actions, KhoField[] Fields);

/// <summary>DESCRIPTION. <c>Lapse</c> says what became of the caller's agreement, such as "has expired".</summary>
internal sealed record Description(Info Info, KhoDataset[] Datasets, bool More, string? Lapse)
{
    public static Description Read(BodyReader body)
    {
        var info = Info.Read(body);
        var datasets = body.List(body.U16(), 20, ReadDataset);
        var more = body.Bool();
        KhoDataset Find(uint number) => Array.Find(datasets, dataset => dataset.Number == number)
            ?? throw Errors.Broken("a description refers to a dataset that it lacks");

        foreach (var (number, fields) in body.OptionalList(6, ReadWriteOnly))
        {
            foreach (var field in Find(number).Fields) field.IsWriteOnly = fields.Contains(field.Number);
        }
        foreach (var (number, summary) in body.OptionalList(8, list => (list.U32(), list.Bytes32())))
        {
            ReadSummary(new BodyReader(summary), Find(number));
        }
        body.OptionalList(6, keyTitles => (keyTitles.U32(), keyTitles.Bytes16()));
        foreach (var paused in body.OptionalList(9, ReadPaused)) Find(paused.Dataset).Paused.Add(paused);
        body.OptionalList(4, personal => personal.U32());
        body.OptionalList(4, folding => folding.U32());
        return new(info, datasets, more, body.HasMore ? LapseText(body.U8()) : null);
    }

    private static KhoDataset ReadDataset(BodyReader body) => new()
    {
        Number = body.U32(),
        Code = body.String16(),
        Name = body.String16(),
        Owner = body.String16(),
        KeyName = body.String16(),
        Sharing = (KhoSharing)body.U8(1, 3),
        Actions = (KhoActions)body.U8(),
        SchemaVersion = body.U32(),
        Fields = ReadFields(body).AsReadOnly(),
    };

    private static KhoField[] ReadFields(BodyReader body) => body.List(body.U16(), 18, field => new KhoField
    {
        Number = (int)BodyReader.InRange(field.U16(), 1, Limits.FieldNumber),
        Name = field.String16(),
        Title = field.String16(),
        Kind = (KhoFieldKind)field.U8(1, 9),
        Scale = field.U8(0, Limits.DecimalPlaces),
        IsRequired = field.Bool(),
        Sensitivity = (KhoSensitivity)field.U8(1, 4),
        CodeList = field.U32(),
        MaxBytes = field.U32(),
    });

    private static (uint Dataset, int[] Fields) ReadWriteOnly(BodyReader body) =>
        (body.U32(), body.List(body.U16(), 2, field => (int)field.U16()));

    private static PausedFields ReadPaused(BodyReader body) =>
        new(body.U32(), body.String16(), (KhoActions)body.U8(), ReadFields(body));

    /// <summary>Takes what a program needs, and skips the texts and statistics for people.</summary>
    private static void ReadSummary(BodyReader body, KhoDataset dataset)
    {
        const int StatisticsBytes = 33;
        const int AboutTexts = 6;
        const int PersonAndSource = 2;
        body.Bytes16();
        body.Take(StatisticsBytes);
        for (var texts = body.Bool() ? body.U8() + AboutTexts : 0; texts > 0; texts--) body.Bytes16();
        dataset.KeepsChanges = body.HasMore && body.Bool();
        if (body.HasMore) dataset.Orders = body.List(body.U8(), 2, order => order.String16());
        for (var texts = PersonAndSource; texts > 0 && body.HasMore; texts--) body.Bytes16();
        dataset.HasPause = body.HasMore;
    }

    private static string? LapseText(byte lapse) => lapse switch
    {
        1 => "has expired",
        2 => "is suspended",
        3 => "was revoked",
        4 => "has ended",
        _ => null,
    };
}
