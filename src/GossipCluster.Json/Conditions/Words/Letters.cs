using System.Collections.Frozen;

namespace GossipCluster.Json.Conditions.Words;

/// <summary>What a character does in a word.</summary>
internal enum LetterKind
{
    Separator,
    Letter,

    /// <summary>An accent or an invisible character. It neither ends a word nor belongs to it.</summary>
    Ignored,

    /// <summary>A letter of a script that needs no spaces between words.</summary>
    Unspaced,
}

/// <summary>The tables for words. They are our own, so that nodes and devices find the same words with any version of .NET.</summary>
/// <remarks>The plain forms follow the case folding and the decompositions of Unicode 14.0. Never change a table.</remarks>
internal static class Letters
{
    // Each group is a plain form, and the letters that it stands for.
    private const string Groups = """
        0=０ 1=１ 2=２ 3=３ 4=４ 5=５ 6=６ 7=７ 8=８ 9=９ a=ÀÁÂÃÄÅàáâãäåĀāĂăĄąǍǎǞǟǠǡǺǻȀȁȂȃȦȧḀḁẚẠạẢảẤấẦầẨẩẪẫẬậẮắẰằẲẳẴẵẶặＡａ
        ae=ÆæǢǣǼǽ b=ḂḃḄḅḆḇＢｂ c=ÇçĆćĈĉĊċČčḈḉＣｃ d=ÐðĎďĐđḊḋḌḍḎḏḐḑḒḓＤｄ dz=ǄǅǆǱǲǳ
        e=ÈÉÊËèéêëĒēĔĕĖėĘęĚěȄȅȆȇȨȩḔḕḖḗḘḙḚḛḜḝẸẹẺẻẼẽẾếỀềỂểỄễỆệＥｅ f=ḞḟＦｆ ff=ﬀ ffi=ﬃ ffl=ﬄ fi=ﬁ fl=ﬂ g=ĜĝĞğĠġĢģǦǧǴǵḠḡＧｇ
        h=ĤĥĦħȞȟḢḣḤḥḦḧḨḩḪḫẖＨｈ i=ÌÍÎÏìíîïĨĩĪīĬĭĮįİıǏǐȈȉȊȋḬḭḮḯỈỉỊịＩｉ ij=Ĳĳ j=ĴĵǰＪｊ k=ĶķǨǩḰḱḲḳḴḵＫｋ l=ĹĺĻļĽľĿŀŁłḶḷḸḹḺḻḼḽＬｌ
        lj=Ǉǈǉ m=ḾḿṀṁṂṃＭｍ n=ÑñŃńŅņŇňŉǸǹṄṅṆṇṈṉṊṋＮｎ nj=Ǌǋǌ
        o=ÒÓÔÕÖØòóôõöøŌōŎŏŐőƠơǑǒǪǫǬǭǾǿȌȍȎȏȪȫȬȭȮȯȰȱṌṍṎṏṐṑṒṓỌọỎỏỐốỒồỔổỖỗỘộỚớỜờỞởỠỡỢợＯｏ oe=Œœ p=ṔṕṖṗＰｐ q=Ｑｑ
        r=ŔŕŖŗŘřȐȑȒȓṘṙṚṛṜṝṞṟＲｒ s=ŚśŜŝŞşŠšſȘșṠṡṢṣṤṥṦṧṨṩẛＳｓ ss=ßẞ st=ﬅﬆ t=ŢţŤťŦŧȚțṪṫṬṭṮṯṰṱẗＴｔ th=Þþ
        u=ÙÚÛÜùúûüŨũŪūŬŭŮůŰűŲųƯưǓǔǕǖǗǘǙǚǛǜȔȕȖȗṲṳṴṵṶṷṸṹṺṻỤụỦủỨứỪừỬửỮữỰựＵｕ v=ṼṽṾṿＶｖ w=ŴŵẀẁẂẃẄẅẆẇẈẉẘＷｗ x=ẊẋẌẍＸｘ
        y=ÝýÿŶŷŸȲȳẎẏẙỲỳỴỵỶỷỸỹＹｙ z=ŹźŻżŽžẐẑẒẓẔẕＺｚ ŋ=Ŋ ƀ=Ƀ ƃ=Ƃ ƅ=Ƅ ƈ=Ƈ ƌ=Ƌ ƒ=Ƒ ƕ=Ƕ ƙ=Ƙ ƚ=Ƚ ƞ=Ƞ ƣ=Ƣ ƥ=Ƥ ƨ=Ƨ ƭ=Ƭ ƴ=Ƴ ƶ=Ƶ
        ƹ=Ƹ ƽ=Ƽ ƿ=Ƿ ǝ=Ǝ ǥ=Ǥ ȝ=Ȝ ȣ=Ȣ ȥ=Ȥ ȼ=Ȼ ɂ=Ɂ ɇ=Ɇ ɉ=Ɉ ɋ=Ɋ ɍ=Ɍ ɏ=Ɏ ɓ=Ɓ ɔ=Ɔ ɖ=Ɖ ɗ=Ɗ ə=Ə ɛ=Ɛ ɠ=Ɠ ɣ=Ɣ ɨ=Ɨ ɩ=Ɩ ɯ=Ɯ ɲ=Ɲ
        ɵ=Ɵ ʀ=Ʀ ʃ=Ʃ ʈ=Ʈ ʉ=Ʉ ʊ=Ʊ ʋ=Ʋ ʌ=Ʌ ʒ=ƷǮǯ ͱ=Ͱ ͳ=Ͳ ͷ=Ͷ ͻ=Ͻ ͼ=Ͼ ͽ=Ͽ
        α=ΆΑάἀἁἂἃἄἅἆἇἈἉἊἋἌἍἎἏὰᾀᾁᾂᾃᾄᾅᾆᾇᾈᾉᾊᾋᾌᾍᾎᾏᾰᾱᾲᾳᾴᾶᾷᾸᾹᾺᾼ β=Βϐ γ=Γ δ=Δ ε=ΈΕέϵἐἑἒἓἔἕἘἙἚἛἜἝὲῈ ζ=Ζ
        η=ΉΗήἠἡἢἣἤἥἦἧἨἩἪἫἬἭἮἯὴᾐᾑᾒᾓᾔᾕᾖᾗᾘᾙᾚᾛᾜᾝᾞᾟῂῃῄῆῇῊῌ θ=Θϑϴ ι=ΊΐΙΪίϊἰἱἲἳἴἵἶἷἸἹἺἻἼἽἾἿὶῐῑῒῖῗῘῙῚ κ=Κϰ λ=Λ μ=Μ ν=Ν ξ=Ξ
        ο=ΌΟόὀὁὂὃὄὅὈὉὊὋὌὍὸῸ π=Πϖ ρ=ΡϱῤῥῬ σ=ΣςϲϹ τ=Τ υ=ΎΥΫΰϋύϒϓϔὐὑὒὓὔὕὖὗὙὛὝὟὺῠῡῢῦῧῨῩῪ φ=Φϕ χ=Χ ψ=Ψ
        ω=ΏΩώὠὡὢὣὤὥὦὧὨὩὪὫὬὭὮὯὼᾠᾡᾢᾣᾤᾥᾦᾧᾨᾩᾪᾫᾬᾭᾮᾯῲῳῴῶῷῺῼ ϗ=Ϗ ϙ=Ϙ ϛ=Ϛ ϝ=Ϝ ϟ=Ϟ ϡ=Ϡ ϣ=Ϣ ϥ=Ϥ ϧ=Ϧ ϩ=Ϩ ϫ=Ϫ ϭ=Ϭ ϯ=Ϯ ϳ=Ϳ ϸ=Ϸ ϻ=Ϻ
        а=АӐӑӒӓ б=Б в=В г=ЃГѓ д=Д е=ЀЁЕѐёӖӗ ж=ЖӁӂӜӝ з=ЗӞӟ и=ЍИЙйѝӢӣӤӥ к=ЌКќ л=Л м=М н=Н о=ОӦӧ п=П р=Р с=С т=Т
        у=ЎУўӮӯӰӱӲӳ ф=Ф х=Х ц=Ц ч=ЧӴӵ ш=Ш щ=Щ ъ=Ъ ы=ЫӸӹ ь=Ь э=ЭӬӭ ю=Ю я=Я ђ=Ђ є=Є ѕ=Ѕ і=ІЇї ј=Ј љ=Љ њ=Њ ћ=Ћ џ=Џ ѡ=Ѡ
        ѣ=Ѣ ѥ=Ѥ ѧ=Ѧ ѩ=Ѩ ѫ=Ѫ ѭ=Ѭ ѯ=Ѯ ѱ=Ѱ ѳ=Ѳ ѵ=ѴѶѷ ѹ=Ѹ ѻ=Ѻ ѽ=Ѽ ѿ=Ѿ ҁ=Ҁ ҋ=Ҋ ҍ=Ҍ ҏ=Ҏ ґ=Ґ ғ=Ғ ҕ=Ҕ җ=Җ ҙ=Ҙ қ=Қ ҝ=Ҝ ҟ=Ҟ ҡ=Ҡ
        ң=Ң ҥ=Ҥ ҧ=Ҧ ҩ=Ҩ ҫ=Ҫ ҭ=Ҭ ү=Ү ұ=Ұ ҳ=Ҳ ҵ=Ҵ ҷ=Ҷ ҹ=Ҹ һ=Һ ҽ=Ҽ ҿ=Ҿ ӄ=Ӄ ӆ=Ӆ ӈ=Ӈ ӊ=Ӊ ӌ=Ӌ ӎ=Ӎ ӏ=Ӏ ӕ=Ӕ ә=ӘӚӛ ӡ=Ӡ ө=ӨӪӫ
        ӷ=Ӷ ӻ=Ӻ ӽ=Ӽ ӿ=Ӿ ԁ=Ԁ ԃ=Ԃ ԅ=Ԅ ԇ=Ԇ ԉ=Ԉ ԋ=Ԋ ԍ=Ԍ ԏ=Ԏ ԑ=Ԑ ԓ=Ԓ ԕ=Ԕ ԗ=Ԗ ԙ=Ԙ ԛ=Ԛ ԝ=Ԝ ԟ=Ԟ ԡ=Ԡ ԣ=Ԣ ԥ=Ԥ ԧ=Ԧ ԩ=Ԩ ԫ=Ԫ ԭ=Ԭ
        ԯ=Ԯ ա=Ա բ=Բ գ=Գ դ=Դ ե=Ե եւ=և զ=Զ է=Է ը=Ը թ=Թ ժ=Ժ ի=Ի լ=Լ խ=Խ ծ=Ծ կ=Կ հ=Հ ձ=Ձ ղ=Ղ ճ=Ճ մ=Մ մե=ﬔ մի=ﬕ մխ=ﬗ մն=ﬓ
        յ=Յ ն=Ն շ=Շ ո=Ո չ=Չ պ=Պ ջ=Ջ ռ=Ռ ս=Ս վ=Վ վն=ﬖ տ=Տ ր=Ր ց=Ց ւ=Ւ փ=Փ ք=Ք օ=Օ ֆ=Ֆ ა=Ა ბ=Ბ გ=Გ დ=Დ ე=Ე ვ=Ვ ზ=Ზ თ=Თ
        ი=Ი კ=Კ ლ=Ლ მ=Მ ნ=Ნ ო=Ო პ=Პ ჟ=Ჟ რ=Რ ს=Ს ტ=Ტ უ=Უ ფ=Ფ ქ=Ქ ღ=Ღ ყ=Ყ შ=Შ ჩ=Ჩ ც=Ც ძ=Ძ წ=Წ ჭ=Ჭ ხ=Ხ ჯ=Ჯ ჰ=Ჰ ჱ=Ჱ ჲ=Ჲ
        ჳ=Ჳ ჴ=Ჴ ჵ=Ჵ ჶ=Ჶ ჷ=Ჷ ჸ=Ჸ ჹ=Ჹ ჺ=Ჺ ჽ=Ჽ ჾ=Ჾ ჿ=Ჿ ỻ=Ỻ ỽ=Ỽ ỿ=Ỿ ⱥ=Ⱥ ⱦ=Ⱦ ⴀ=Ⴀ ⴁ=Ⴁ ⴂ=Ⴂ ⴃ=Ⴃ ⴄ=Ⴄ ⴅ=Ⴅ ⴆ=Ⴆ ⴇ=Ⴇ ⴈ=Ⴈ ⴉ=Ⴉ ⴊ=Ⴊ
        ⴋ=Ⴋ ⴌ=Ⴌ ⴍ=Ⴍ ⴎ=Ⴎ ⴏ=Ⴏ ⴐ=Ⴐ ⴑ=Ⴑ ⴒ=Ⴒ ⴓ=Ⴓ ⴔ=Ⴔ ⴕ=Ⴕ ⴖ=Ⴖ ⴗ=Ⴗ ⴘ=Ⴘ ⴙ=Ⴙ ⴚ=Ⴚ ⴛ=Ⴛ ⴜ=Ⴜ ⴝ=Ⴝ ⴞ=Ⴞ ⴟ=Ⴟ ⴠ=Ⴠ ⴡ=Ⴡ ⴢ=Ⴢ ⴣ=Ⴣ ⴤ=Ⴤ ⴥ=Ⴥ
        ⴧ=Ⴧ ⴭ=Ⴭ う=ゔ か=が き=ぎ く=ぐ け=げ こ=ご さ=ざ し=じ す=ず せ=ぜ そ=ぞ た=だ ち=ぢ つ=づ て=で と=ど は=ばぱ ひ=びぴ ふ=ぶぷ へ=べぺ ほ=ぼぽ より=ゟ ァ=ｧ ア=ｱ
        ィ=ｨ イ=ｲ ゥ=ｩ ウ=ヴｳ ェ=ｪ エ=ｴ ォ=ｫ オ=ｵ カ=ガｶ キ=ギｷ ク=グｸ ケ=ゲｹ コ=ゴｺ サ=ザｻ シ=ジｼ ス=ズｽ セ=ゼｾ ソ=ゾｿ タ=ダﾀ チ=ヂﾁ ッ=ｯ ツ=ヅﾂ テ=デﾃ
        ト=ドﾄ ナ=ﾅ ニ=ﾆ ヌ=ﾇ ネ=ﾈ ノ=ﾉ ハ=バパﾊ ヒ=ビピﾋ フ=ブプﾌ ヘ=ベペﾍ ホ=ボポﾎ マ=ﾏ ミ=ﾐ ム=ﾑ メ=ﾒ モ=ﾓ ャ=ｬ ヤ=ﾔ ュ=ｭ ユ=ﾕ ョ=ｮ ヨ=ﾖ ラ=ﾗ リ=ﾘ ル=ﾙ
        レ=ﾚ ロ=ﾛ ワ=ヷﾜ ヰ=ヸ ヱ=ヹ ヲ=ヺｦ ン=ﾝ ー=ｰ
        """;

    // An editor would reorder or normalize these.
    private const string EscapedGroups =
        "\u03B1=\u1F71\u1FBB \u03B5=\u1F73\u1FC9 \u03B7=\u1F75\u1FCB \u03B9=\u1F77\u1FBE\u1FD3\u1FDB \u03BF=\u1F79\u1FF9 "
        + "\u03C5=\u1F7B\u1FE3\u1FEB \u03C9=\u1F7D\u1FFB \u0627=\u0622\u0623\u0625 \u0648=\u0624 \u064A=\u0626";

    private static readonly FrozenDictionary<int, string> PlainForms = $"{Groups} {EscapedGroups}"
        .Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
        .Select(group => group.Split('='))
        .SelectMany(group => group[1], (group, letter) => KeyValuePair.Create((int)letter, group[0]))
        .ToFrozenDictionary();

    /// <summary>The letter in lower case and without accents; null if it has that form.</summary>
    public static string? PlainFormOf(int letter) => PlainForms.GetValueOrDefault(letter);

    public static LetterKind KindOf(int character) => character switch
    {
        < 0x80 => char.IsAsciiLetterOrDigit((char)character) ? LetterKind.Letter : LetterKind.Separator,
        _ when IsIgnored(character) => LetterKind.Ignored,
        _ when IsSeparator(character) => LetterKind.Separator,
        _ => IsUnspaced(character) ? LetterKind.Unspaced : LetterKind.Letter,
    };

    /// <summary>The soft hyphen, combining accents, the vowel points of Hebrew and Arabic, joiners, and selectors of variants.</summary>
    private static bool IsIgnored(int character) => character
        is 0xAD or (>= 0x300 and <= 0x36F) or (>= 0x591 and <= 0x5BD) or 0x5BF or 0x5C1 or 0x5C2 or 0x5C7
        or 0x640 or (>= 0x64B and <= 0x65F) or 0x670 or (>= 0x1AB0 and <= 0x1AFF) or (>= 0x1DC0 and <= 0x1DFF)
        or (>= 0x200C and <= 0x200F) or 0x2060 or (>= 0x20D0 and <= 0x20FF) or 0x3099 or 0x309A
        or (>= 0xFE00 and <= 0xFE0F) or (>= 0xFE20 and <= 0xFE2F) or 0xFEFF or 0xFF9E or 0xFF9F or (>= 0xE0000 and <= 0xE01EF);

    /// <summary>Spaces, punctuation, symbols and emoji.</summary>
    private static bool IsSeparator(int character) => character
        is < 0xC0 or 0xD7 or 0xF7 or (>= 0x2B9 and <= 0x2FF) or 0x37E or 0x387 or (>= 0x55A and <= 0x55F) or 0x589 or 0x58A
        or 0x5BE or 0x5C0 or 0x5C3 or 0x5F3 or 0x5F4 or (>= 0x600 and <= 0x61F) or (>= 0x66A and <= 0x66D) or 0x6D4 or 0x964 or 0x965
        or 0xE3F or 0xE4F or 0xE5A or 0xE5B or (>= 0xF04 and <= 0xF14) or 0x104A or 0x104B or (>= 0x1360 and <= 0x1368) or 0x1680
        or (>= 0x17D4 and <= 0x17DB) or (>= 0x2000 and <= 0x2BFF) or (>= 0x2E00 and <= 0x2E7F)
        or (>= 0x3000 and <= 0x3004) or (>= 0x3008 and <= 0x303F) or 0x30FB or (>= 0xFE10 and <= 0xFE6F)
        or (>= 0xFF00 and <= 0xFF0F) or (>= 0xFF1A and <= 0xFF20) or (>= 0xFF3B and <= 0xFF40) or (>= 0xFF5B and <= 0xFF65)
        or (>= 0xFFE0 and <= 0xFFFF) or (>= 0x1F000 and <= 0x1FAFF);

    /// <summary>Thai, Lao, Burmese, Khmer, Chinese, Japanese, and Korean, which attaches particles to its words.</summary>
    private static bool IsUnspaced(int character) => character
        is (>= 0xE00 and <= 0xEFF) or (>= 0x1000 and <= 0x109F) or (>= 0x1780 and <= 0x17FF) or (>= 0x2E80 and <= 0x9FFF)
        or (>= 0xAC00 and <= 0xD7FF) or (>= 0xF900 and <= 0xFAFF) or (>= 0xFF66 and <= 0xFFDF) or (>= 0x20000 and <= 0x3FFFF);
}
