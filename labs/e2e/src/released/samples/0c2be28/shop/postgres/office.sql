--
-- PostgreSQL database dump
--

\restrict ODKAGrXPgWDJkBjA4gPg7x8CUjlbkNt9E27dcxfFlbg4SseQwY0dohcsy8SkPXv

-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: lic_documents; Type: TABLE; Schema: public; Owner: lic
--

CREATE TABLE public.lic_documents (
    folder text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    contents bytea NOT NULL
);


ALTER TABLE public.lic_documents OWNER TO lic;

--
-- Name: lic_lines; Type: TABLE; Schema: public; Owner: lic
--

CREATE TABLE public.lic_lines (
    journal text NOT NULL COLLATE pg_catalog."C",
    id bigint NOT NULL,
    line text NOT NULL
);


ALTER TABLE public.lic_lines OWNER TO lic;

--
-- Name: lic_lines_id_seq; Type: SEQUENCE; Schema: public; Owner: lic
--

ALTER TABLE public.lic_lines ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.lic_lines_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: lic_office; Type: TABLE; Schema: public; Owner: lic
--

CREATE TABLE public.lic_office (
    version integer NOT NULL,
    stamp text,
    restore jsonb,
    moved_to text
);


ALTER TABLE public.lic_office OWNER TO lic;

--
-- Name: lic_terms; Type: TABLE; Schema: public; Owner: lic
--

CREATE TABLE public.lic_terms (
    term text NOT NULL COLLATE pg_catalog."C",
    journal text NOT NULL COLLATE pg_catalog."C"
);


ALTER TABLE public.lic_terms OWNER TO lic;

--
-- Data for Name: lic_documents; Type: TABLE DATA; Schema: public; Owner: lic
--

COPY public.lic_documents (folder, name, contents) FROM stdin;
	catalog.yaml	\\x23205768617420796f752073656c6c2e205265706c616365207468657365206578616d706c6573207769746820796f75722070726f64756374732e0a76656e646f723a202273616d706c652d76656e646f72220a232042696e6420656163682073657276657220746f20697473206d616368696e652e0a62696e64486f7374733a20747275650a23204120747269616c206f7220612073696e676c6520736561742072756e7320696e20616e79206e756d626572206f662070726f6365737365732c20666f7220616c6c207573657273206f6620697473206d616368696e652e0a6c6f63616c53656174733a20756e636f756e7465640a23204465736b746f707320776974682061206c6963656e7365206b65793a20686f77206c6f6e6720612066696c65206c6173747320776974686f7574206120726566726573682c20686f77206d616e792072656c65617365642066696c6573206d6179207374696c6c2062652076616c69642028610a23207368617265206f6620746865206d616368696e6573206973206174206c656173742032292c20616e642077686574686572206d616368696e657320776974686f75742061206e6574776f726b206765742066696c657320666f72207468652077686f6c65207465726d2e0a61637469766174696f6e3a207b20646179733a2033302c206561726c794d6f7665733a203235252c206f66666c696e653a2066616c7365207d0a232054686520637573746f6d6572732720706167653a20697473207075626c69632055524c2c20796f7572206e616d652c20616e6420776865726520637573746f6d657273206765742068656c7020616e642072656e65772e0a2320706167653a207b2075726c3a202268747470733a2f2f6c6963656e7365732e6578616d706c652e636f6d222c206e616d653a204578616d706c65204c74642c20737570706f72743a2068656c70406578616d706c652e636f6d2c2072656e65773a202268747470733a2f2f6578616d706c652e636f6d2f72656e657722207d0a0a2320412070726f64756374206c6973747320666561747572657320617320696e2061206c6963656e73652c20776974686f75742064617465732e2022636f756e742220697320666f72206f6e6520756e69742c20616e642064656661756c747320746f20312e0a70726f64756374733a0a202073747564696f3a0a2020202066656174757265733a0a2020202020202d2026636f6d70617265207b206e616d653a20636f6d706172652c2076657273696f6e3a202231322e30222c206772616365446179733a2031342c20626f72726f773a207b206c6f6e676573745365636f6e64733a203630343830302c20636f756e744d61783a2035207d207d0a2020202020202d207b206e616d653a206d657267652c2076657273696f6e3a202231322e30222c206772616365446179733a203134207d0a2020636f6d706172653a0a2020202066656174757265733a0a2020202020202d202a636f6d706172650a202072656e6465723a0a2020202066656174757265733a0a2020202020202d207b206e616d653a2072656e6465722c2076657273696f6e3a2022312e30222c20636f756e743a20313030302c206d6574657265643a206d6f6e7468207d0a
shop	token.sha256	\\x343939396434393335383031643333323566383637623230666333383530313330396434663632666264613265313035363631373538363563303962353836660a
.lic/changes	1798717360813-eb85dbd9.json	\\x7b226174223a22323032362d31322d33315431313a34323a34305a222c226279223a22726f6f74222c2274657874223a227265706c61636564207468652073686f70277320746f6b656e227d0a
.lic/staff	viewer-clerk.json	\\x7b226e616d65223a227669657765722d636c65726b222c22726f6c65223a22766965776572222c2265787069726573223a22323032372d30332d3331222c2268617368223a2235383961643338316538653231623864666535616439646362393137336239633361613061623435356365393434353762333737313231383131326137663339227d0a
.lic/changes	1798717361196-bca144dc.json	\\x7b226174223a22323032362d31322d33315431313a34323a34315a222c226279223a22726f6f74222c2274657874223a226164646564207669657765722d636c65726b2061732076696577657220756e74696c20323032372d30332d3331227d0a
.lic/staff	sales-clerk.json	\\x7b226e616d65223a2273616c65732d636c65726b222c22726f6c65223a2273616c6573222c2265787069726573223a22323032372d30332d3331222c2268617368223a2233396362636531386336643132623364663938663362653431333730666163663164313965316430303233353634316439303531363461656335386366633962227d0a
.lic/changes	1798717361461-b8ad0b34.json	\\x7b226174223a22323032362d31322d33315431313a34323a34315a222c226279223a22726f6f74222c2274657874223a2261646465642073616c65732d636c65726b2061732073616c657320756e74696c20323032372d30332d3331227d0a
.lic/staff	admin-clerk.json	\\x7b226e616d65223a2261646d696e2d636c65726b222c22726f6c65223a2261646d696e222c2265787069726573223a22323032372d30332d3331222c2268617368223a2238323136323964366464363137613535333438666237333934633037326631656464653739363138626634633161346237353331613932623731663232383566227d0a
.lic/changes	1798717361775-e0159a57.json	\\x7b226174223a22323032362d31322d33315431313a34323a34315a222c226279223a22726f6f74222c2274657874223a2261646465642061646d696e2d636c65726b2061732061646d696e20756e74696c20323032372d30332d3331227d0a
.lic/changes	1798717362037-7ce1e6f2.json	\\x7b226174223a22323032362d31322d33315431313a34323a34325a222c226279223a22726f6f74222c2274657874223a2261646465642072656d6f7665642d636c65726b2061732061646d696e20756e74696c20323032372d30332d3331227d0a
.lic/changes	1798717362399-b425c6fe.json	\\x7b226174223a22323032362d31322d33315431313a34323a34325a222c226279223a22726f6f74222c2274657874223a2272656d6f7665642072656d6f7665642d636c65726b227d0a
	office.secret.id	\\x333836373535623761313738666561340a
.lic/emails	31	\\x7375625f6465736b746f7073096275796572406578616d706c652e636f6d0a
.lic/emails	6a	\\x7375625f7365617473096275796572406578616d706c652e636f6d0a
shop/waiting	sub_seats+c24554af23991de6.json	\\x7b226174223a22323032362d31322d33315431313a34323a34332e3331315a222c22726561736f6e73223a5b2254686520706572696f64206973207265636f726465642c2062757420686173206c657373207468616e20616e6f74686572206f6e6520666f72207468652073616d6520646179732e2054686520637573746f6d65722068617320746865206d6f7374206f6620656163682c20756e6c65737320796f7520616363657074207468697320726564756374696f6e2e225d2c226f72646572223a7b2274797065223a22737562736372697074696f6e222c22637573746f6d6572223a227375625f7365617473222c227265666572656e6365223a22696e5f73656174735f32222c2270726f6475637473223a7b2273747564696f223a387d2c2266726f6d223a22323032362d31322d3330222c22756e74696c223a22323032372d30312d3230222c226c6963656e736565223a224578616d706c65204c7464227d7d0a
.lic/emails	72	\\x7375625f736574746c6564096275796572406578616d706c652e636f6d0a
shop/waiting	sub_desktops+95534a62f0b5727e.json	\\x7b226174223a22323032362d31322d33315431313a34323a34332e3437375a222c22726561736f6e73223a5b22546869732074616b6573206261636b2074686520706572696f642066726f6d20323032372d30312d323120756e74696c20323032372d30322d31392e20412066696c6520746861742077617320616c72656164792073656e7420776f726b7320756e74696c20697420656e64732e225d2c226f72646572223a7b2274797065223a22726566756e64222c22637573746f6d6572223a227375625f6465736b746f7073222c227265666572656e6365223a22696e5f6465736b746f70735f332d726566756e64222c226f66223a22696e5f6465736b746f70735f33227d7d0a
shop/waiting	web+cadcf632ed616a07.json	\\x7b226174223a22323032362d31322d33315431313a34323a34332e3537375a222c22726561736f6e73223a5b225c22636f6d706172655c222031322e3020686173206e6f20736561747320696e7374656164206f6620756e636f756e7465642066726f6d206e6f77206f6e2e222c225c226d657267655c222031322e3020686173206e6f20736561747320696e7374656164206f6620756e636f756e7465642066726f6d206e6f77206f6e2e222c224e6f7468696e67206973206c6566742c20736f20746865206b657920616e6420616c6c207265667265736865732061726520726566757365642e20412066696c6520746861742061206d616368696e6520616c72656164792068617320776f726b7320756e74696c20697420656e64732e225d2c226f72646572223a7b2274797065223a22726566756e64222c22637573746f6d6572223a22776562222c227265666572656e6365223a227765622d312d726566756e64222c226f66223a227765622d31227d7d0a
shop/waiting	web+c337cca658401174.json	\\x7b226174223a22323032362d31322d33315431313a34323a34332e3630375a222c22726561736f6e73223a5b2254686973206c6f7765727320746865206465736b746f70732066726f6d203320746f2032206174206f6e63652e20416363657074206974206f6e63652074686174206973206475652e225d2c226f72646572223a7b2274797065223a2272656e6577616c222c22637573746f6d6572223a22776562222c227265666572656e6365223a227765622d32222c226d616368696e6573223a322c22756e74696c223a22323039392d31322d3331227d7d0a
shop/waiting	early+f562202e4601d8a5.json	\\x7b226174223a22323032362d31322d33315431313a34323a34332e3631395a222c22726561736f6e73223a5b224974732073616c6520686173206e6f7420617272697665642e225d2c226f72646572223a7b2274797065223a2272656e6577616c222c22637573746f6d6572223a226561726c79222c227265666572656e6365223a226561726c792d32222c22756e74696c223a22323039392d31322d3331227d7d0a
.lic/restores/customers	sub_desktops	\\x7b226d61726b73223a5b22626130643938373534353432225d7d0a
licenses/sub_seats	sub_seats-0003.lic	\\x7b0a2020226c6963223a20312c0a2020226964223a20227375625f73656174732d30303033222c0a20202276656e646f72223a202273616d706c652d76656e646f72222c0a2020226c6963656e736565223a20224578616d706c65204c7464222c0a2020226973737565644174223a2022323032362d31322d33315431313a34323a34365a222c0a20202273657276657273223a205b0a202020207b0a2020202020202272616e6b223a20312c0a202020202020226e616d65223a20227072696d617279222c0a2020202020202261646472657373223a2022746c733a2f2f3132372e302e302e313a3236353630222c0a202020202020226b6579223a2022656432353531393a594f31794a54374e4c4a316c48335a4471636d37595a39676472325665695746667269363779676e664541222c0a20202020202022686f73744964223a2022686f73743a6d316164333433373562643062633563392e63363638353963326664356239303637662e6430613266656438616533663663363936220a202020207d0a20205d2c0a2020226665617475726573223a205b0a202020207b0a202020202020226e616d65223a2022636f6d70617265222c0a2020202020202276657273696f6e223a202231322e30222c0a20202020202022636f756e74223a2031302c0a202020202020227374617274734174223a2022323032362d31322d3230222c0a20202020202022657870697265734174223a2022323032372d30312d3230222c0a20202020202022677261636544617973223a2031342c0a20202020202022626f72726f77223a207b0a2020202020202020226c6f6e676573745365636f6e6473223a203630343830302c0a202020202020202022636f756e744d6178223a20350a2020202020207d0a202020207d2c0a202020207b0a202020202020226e616d65223a20226d65726765222c0a2020202020202276657273696f6e223a202231322e30222c0a20202020202022636f756e74223a2031302c0a202020202020227374617274734174223a2022323032362d31322d3230222c0a20202020202022657870697265734174223a2022323032372d30312d3230222c0a20202020202022677261636544617973223a2031340a202020207d0a20205d2c0a2020227369676e6174757265223a207b0a2020202022616c67223a202245643235353139222c0a20202020226b65794964223a202235333463303731346535393138373462222c0a202020202276616c7565223a2022536770797a4476766e73325a556831514c77506f49436777796b62473779337a5277546d67327032755135666e794931667942536838505f45733958716c77484865414b664c5a67664a4e4e73486979474d77684477220a20207d0a7d0a
.lic/restores/customers	sub_seats	\\x7b226d61726b73223a5b22613734636265393430643963225d7d0a
.lic/first-files	sub_seats	\\x6c6963656e7365732f7375625f73656174732f7375625f73656174732d303030332e6c6963
.lic/server-requests	sub_seats.json	\\x7b22637573746f6d6572223a227375625f7365617473222c226261736973223a2264613765313231643536643932613135306330666435303034653437663837312c656432353531393a594f31794a54374e4c4a316c48335a4471636d37595a39676472325665695746667269363779676e664541222c226d616368696e6573223a5b7b2272756e223a2248365a66666648305238686d2d394a57733630423067222c2273657276657273223a5b22746c733a2f2f3132372e302e302e313a3236353730225d2c2272616e6b223a312c226964656e74697479223a22656432353531393a66456341577a4674466e62633045344447596b4852434f39334b56535961467a6142334174423971353377222c22686f73744964223a22686f73743a6d316164333433373562643062633563392e63363638353963326664356239303637662e6430613266656438616533663663363936222c226174223a22323032362d31322d33315431313a34323a34375a227d5d7d0a
\.


--
-- Data for Name: lic_lines; Type: TABLE DATA; Schema: public; Owner: lic
--

COPY public.lic_lines (journal, id, line) FROM stdin;
	1	{"type":"edition","at":"2026-12-31T11:42:43Z","product":"studio","edition":"cb11cca8e71cbe2d","definition":{"features":[{"name":"compare","version":"12.0","count":1,"graceDays":14,"borrow":{"longestSeconds":604800,"countMax":5}},{"name":"merge","version":"12.0","count":1,"graceDays":14}]}}
sub_desktops	2	{"type":"license","at":"2026-12-31T11:42:43Z","by":"shop","customer":"sub_desktops","number":1,"follows":[],"reasons":["first","sale"],"reference":"shop:in_desktops_1","order":"5eeba882a9e3c0e3","file":"sub_desktops-0001","ids":["sub_desktops-0001"],"signed":[],"keyId":"","licensee":"Example Ltd","lastDay":"2027-02-03","holdings":[{"product":"studio","edition":"cb11cca8e71cbe2d","quantity":1,"from":"2026-12-21","until":"2027-01-20","renews":true,"isPeriod":true}],"period":{"type":"paid","products":{"studio":1},"machines":1,"from":"2026-12-21","until":"2027-01-20"},"subscribed":{"studio":"cb11cca8e71cbe2d"},"isUncounted":true,"sale":{"vendor":"sample-vendor","machines":1},"servers":[]}
sub_desktops	3	{"type":"key","at":"2026-12-31T11:42:43Z","by":"shop","customer":"sub_desktops","sale":"86ed3ad7e502","number":1,"nonce":"sale 1 of sub_desktops","hash":"f5763233d7bf2e617d16662b4b381a1e"}
sub_desktops	4	{"type":"license","at":"2026-12-31T11:42:43Z","by":"shop","customer":"sub_desktops","number":2,"follows":["86ed3ad7e502"],"reasons":["period"],"reference":"shop:in_desktops_2","order":"a1461658d43b93f1","file":"sub_desktops-0002","ids":["sub_desktops-0002"],"signed":[],"keyId":"","licensee":"Example Ltd","lastDay":"2027-02-03","holdings":[{"product":"studio","edition":"cb11cca8e71cbe2d","quantity":1,"from":"2026-12-21","until":"2027-01-20","renews":true,"isPeriod":true}],"period":{"type":"paid","products":{"studio":1},"machines":2,"from":"2026-12-26","until":"2027-01-20"},"subscribed":{"studio":"cb11cca8e71cbe2d"},"isUncounted":true,"sale":{"vendor":"sample-vendor","machines":2},"servers":[]}
sub_desktops	5	{"type":"license","at":"2026-12-31T11:42:43Z","by":"shop","customer":"sub_desktops","number":3,"follows":["8ab1ea832395"],"reasons":["period"],"reference":"shop:in_desktops_3","order":"3da5cee9eb1ed366","file":"sub_desktops-0003","ids":["sub_desktops-0003"],"signed":[],"keyId":"","licensee":"Example Ltd","lastDay":"2027-03-05","holdings":[{"product":"studio","edition":"cb11cca8e71cbe2d","quantity":1,"from":"2026-12-21","until":"2027-02-19","renews":true,"isPeriod":true}],"period":{"type":"paid","products":{"studio":1},"machines":3,"from":"2027-01-21","until":"2027-02-19"},"subscribed":{"studio":"cb11cca8e71cbe2d"},"isUncounted":true,"sale":{"vendor":"sample-vendor","machines":2,"later":[{"from":"2027-01-21","machines":3}]},"servers":[]}
sub_seats	6	{"type":"license","at":"2026-12-31T11:42:43Z","by":"shop","customer":"sub_seats","number":1,"follows":[],"reasons":["first","sale"],"reference":"shop:in_seats_1","order":"ad669a2272ecb94a","file":"sub_seats-0001","ids":["sub_seats-0001"],"signed":[],"keyId":"","licensee":"Example Ltd","lastDay":"2027-02-03","holdings":[{"product":"studio","edition":"cb11cca8e71cbe2d","quantity":10,"from":"2026-12-21","until":"2027-01-20","renews":true,"isPeriod":true}],"period":{"type":"paid","products":{"studio":10},"from":"2026-12-21","until":"2027-01-20"},"subscribed":{"studio":"cb11cca8e71cbe2d"},"sale":{"vendor":"sample-vendor"},"servers":[]}
sub_seats	7	{"type":"key","at":"2026-12-31T11:42:43Z","by":"shop","customer":"sub_seats","sale":"9feb1d0aecc0","number":1,"nonce":"93252d9a6475c4a9c2178d28ae1131cc","hash":"da7e121d56d92a150c0fd5004e47f871"}
sub_seats	8	{"type":"license","at":"2026-12-31T11:42:43Z","by":"shop","customer":"sub_seats","number":2,"follows":["9feb1d0aecc0"],"reasons":["period"],"reference":"shop:in_seats_2","order":"4f44c81c9fc1049c","file":"sub_seats-0002","ids":["sub_seats-0002"],"signed":[],"keyId":"","licensee":"Example Ltd","lastDay":"2027-02-03","holdings":[{"product":"studio","edition":"cb11cca8e71cbe2d","quantity":10,"from":"2026-12-21","until":"2027-01-20","renews":true,"isPeriod":true}],"period":{"type":"paid","products":{"studio":8},"from":"2026-12-30","until":"2027-01-20"},"subscribed":{"studio":"cb11cca8e71cbe2d"},"sale":{"vendor":"sample-vendor"},"servers":[]}
sub_settled	9	{"type":"license","at":"2026-12-31T11:42:43Z","by":"shop","customer":"sub_settled","number":1,"follows":[],"reasons":["first","sale"],"reference":"shop:in_settled_1","order":"6be9f30a4250b7c0","file":"sub_settled-0001","ids":["sub_settled-0001"],"signed":[],"keyId":"","licensee":"Example Ltd","lastDay":"2027-02-03","holdings":[{"product":"studio","edition":"cb11cca8e71cbe2d","quantity":1,"from":"2026-12-21","until":"2027-01-20","renews":true,"isPeriod":true}],"period":{"type":"paid","products":{"studio":1},"machines":5,"from":"2026-12-21","until":"2027-01-20"},"subscribed":{"studio":"cb11cca8e71cbe2d"},"isUncounted":true,"sale":{"vendor":"sample-vendor","machines":5},"servers":[]}
sub_settled	10	{"type":"key","at":"2026-12-31T11:42:43Z","by":"shop","customer":"sub_settled","sale":"7b0f283fcf3d","number":1,"nonce":"sale 1 of sub_settled","hash":"cf6072593d4d57377bfe074af7013539"}
sub_settled	11	{"type":"license","at":"2026-12-31T11:42:43Z","by":"shop","customer":"sub_settled","number":2,"follows":["7b0f283fcf3d"],"reasons":["period"],"reference":"shop:in_settled_2","order":"cbd1dc620f09c880","file":"sub_settled-0002","ids":["sub_settled-0002"],"signed":[],"keyId":"","licensee":"Example Ltd","lastDay":"2027-02-03","holdings":[{"product":"studio","edition":"cb11cca8e71cbe2d","quantity":1,"from":"2026-12-21","until":"2027-01-20","renews":true,"isPeriod":true}],"period":{"type":"paid","products":{"studio":1},"machines":1,"from":"2026-12-30","until":"2027-01-20"},"subscribed":{"studio":"cb11cca8e71cbe2d"},"isUncounted":true,"sale":{"vendor":"sample-vendor","machines":5},"servers":[]}
sub_settled	12	{"type":"license","at":"2026-12-31T11:42:43Z","by":"shop","customer":"sub_settled","number":3,"follows":["9f8613a29bcf"],"reasons":["period"],"reference":"shop:in_settled_3","order":"2c7bc56594be1dbe","file":"sub_settled-0003","ids":["sub_settled-0003"],"signed":[],"keyId":"","licensee":"Example Ltd","lastDay":"2027-03-05","holdings":[{"product":"studio","edition":"cb11cca8e71cbe2d","quantity":1,"from":"2026-12-21","until":"2027-02-19","renews":true,"isPeriod":true}],"period":{"type":"paid","products":{"studio":1},"machines":1,"from":"2027-01-21","until":"2027-02-19"},"subscribed":{"studio":"cb11cca8e71cbe2d"},"isUncounted":true,"sale":{"vendor":"sample-vendor","machines":5,"later":[{"from":"2027-01-21","machines":1}]},"servers":[]}
web	13	{"type":"license","at":"2026-12-31T11:42:43Z","by":"shop","customer":"web","number":1,"follows":[],"reasons":["first","sale"],"reference":"shop:web-1","order":"b8c1400479bca7cf","file":"web-0001","ids":["web-0001"],"signed":[],"keyId":"","licensee":"web","lastDay":"2099-01-14","holdings":[{"product":"studio","edition":"cb11cca8e71cbe2d","quantity":1,"from":"2026-12-31","until":"2098-12-31","renews":true}],"isUncounted":true,"sale":{"vendor":"sample-vendor","machines":3},"servers":[]}
web	14	{"type":"key","at":"2026-12-31T11:42:43Z","by":"shop","customer":"web","sale":"3c2b778d8a5f","number":1,"nonce":"sale 1 of web","hash":"200094f1b317ef44fd463370f1035571"}
sub_settled	15	{"type":"license","at":"2026-12-31T11:42:43Z","by":"sales-clerk","customer":"sub_settled","number":4,"follows":["98ab7d8cdec5"],"reasons":["period"],"reference":"shop:in_settled_2 reduces","order":"002abd3de4154cae","file":"sub_settled-0004","ids":["sub_settled-0004"],"signed":[],"keyId":"","licensee":"Example Ltd","lastDay":"2027-03-05","holdings":[{"product":"studio","edition":"cb11cca8e71cbe2d","quantity":1,"from":"2026-12-21","until":"2027-02-19","renews":true,"isPeriod":true}],"period":{"type":"reduction","of":"shop:in_settled_2"},"subscribed":{"studio":"cb11cca8e71cbe2d"},"isUncounted":true,"sale":{"vendor":"sample-vendor","machines":1},"servers":[]}
sub_settled	16	{"type":"license","at":"2026-12-31T11:42:44Z","by":"sales-clerk","customer":"sub_settled","number":5,"follows":["74334c913b7b"],"reasons":["period"],"reference":"shop:in_settled_3-refund","order":"c2f689192dbfd868","file":"sub_settled-0005","ids":["sub_settled-0005"],"signed":[],"keyId":"","licensee":"Example Ltd","lastDay":"2027-02-03","holdings":[{"product":"studio","edition":"cb11cca8e71cbe2d","quantity":1,"from":"2026-12-21","until":"2027-01-20","renews":true,"isPeriod":true}],"period":{"type":"refund","of":"shop:in_settled_3"},"subscribed":{"studio":"cb11cca8e71cbe2d"},"isUncounted":true,"sale":{"vendor":"sample-vendor","machines":1},"servers":[]}
sub_desktops	17	{"type":"machine","at":"2026-12-31T11:42:45Z","customer":"sub_desktops","id":"b8e5f8b9f617","place":1,"sinceMs":1798717365000,"name":"desk","hostId":"host:m49be417ad74080a0","licenseId":"sub_desktops-mf8530f735d6b","days":30}
sub_seats	18	{"type":"license","at":"2026-12-31T11:42:46Z","customer":"sub_seats","number":3,"follows":["28fd2390beca"],"reasons":["activate"],"order":"10899fe22ca119ee","file":"licenses/sub_seats/sub_seats-0003.lic","ids":["sub_seats-0003"],"signed":[{"id":"sub_seats-0003","hash":"86fbbd3bf0c335b20138c9635e197c75517620b1c9b8355a0d164d810e19a1fa","lastDay":"2027-02-03"}],"keyId":"534c0714e591874b","licensee":"Example Ltd","lastDay":"2027-02-03","holdings":[{"product":"studio","edition":"cb11cca8e71cbe2d","quantity":10,"from":"2026-12-21","until":"2027-01-20","renews":true,"isPeriod":true}],"subscribed":{"studio":"cb11cca8e71cbe2d"},"servers":[{"rank":1,"name":"primary","address":"tls://127.0.0.1:26560","key":"ed25519:YO1yJT7NLJ1lH3ZDqcm7YZ9gdr2VeiWFfri67ygnfEA","hostId":"host:m1ad34375bd0bc5c9.c66859c2fd5b9067f.d0a2fed8ae3f6c696"}]}
\.


--
-- Data for Name: lic_office; Type: TABLE DATA; Schema: public; Owner: lic
--

COPY public.lic_office (version, stamp, restore, moved_to) FROM stdin;
1	7725432231362117176 16385 16386	null	\N
\.


--
-- Data for Name: lic_terms; Type: TABLE DATA; Schema: public; Owner: lic
--

COPY public.lic_terms (term, journal) FROM stdin;
f5763233d7bf2e617d16662b4b381a1e	sub_desktops
da7e121d56d92a150c0fd5004e47f871	sub_seats
cf6072593d4d57377bfe074af7013539	sub_settled
200094f1b317ef44fd463370f1035571	web
ed25519:YO1yJT7NLJ1lH3ZDqcm7YZ9gdr2VeiWFfri67ygnfEA	sub_seats
\.


--
-- Name: lic_lines_id_seq; Type: SEQUENCE SET; Schema: public; Owner: lic
--

SELECT pg_catalog.setval('public.lic_lines_id_seq', 18, true);


--
-- Name: lic_documents lic_documents_pkey; Type: CONSTRAINT; Schema: public; Owner: lic
--

ALTER TABLE ONLY public.lic_documents
    ADD CONSTRAINT lic_documents_pkey PRIMARY KEY (folder, name);


--
-- Name: lic_lines lic_lines_pkey; Type: CONSTRAINT; Schema: public; Owner: lic
--

ALTER TABLE ONLY public.lic_lines
    ADD CONSTRAINT lic_lines_pkey PRIMARY KEY (journal, id);


--
-- Name: lic_office lic_office_pkey; Type: CONSTRAINT; Schema: public; Owner: lic
--

ALTER TABLE ONLY public.lic_office
    ADD CONSTRAINT lic_office_pkey PRIMARY KEY (version);


--
-- Name: lic_terms lic_terms_pkey; Type: CONSTRAINT; Schema: public; Owner: lic
--

ALTER TABLE ONLY public.lic_terms
    ADD CONSTRAINT lic_terms_pkey PRIMARY KEY (term, journal);


--
-- Name: lic_terms_journal_idx; Type: INDEX; Schema: public; Owner: lic
--

CREATE INDEX lic_terms_journal_idx ON public.lic_terms USING btree (journal);


--
-- PostgreSQL database dump complete
--

\unrestrict ODKAGrXPgWDJkBjA4gPg7x8CUjlbkNt9E27dcxfFlbg4SseQwY0dohcsy8SkPXv
